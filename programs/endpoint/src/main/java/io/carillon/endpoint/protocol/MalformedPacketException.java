// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

/** What came is not what the protocol has there. The message is for the log. */
public final class MalformedPacketException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public MalformedPacketException(final String message) {
        super(message);
    }
}
