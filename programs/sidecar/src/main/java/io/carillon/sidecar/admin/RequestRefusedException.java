// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin;

/** What an operator asked for cannot be done; the message says why, and what to do. */
public final class RequestRefusedException extends Exception {
    private static final long serialVersionUID = 1;

    public RequestRefusedException(final String message) {
        super(message);
    }
}
