// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cluster;

/** It cannot be told what became of a server's write sets; the message says why. */
public final class FateUnknownException extends Exception {
    private static final long serialVersionUID = 1;

    FateUnknownException(final String why) {
        super(why);
    }
}
