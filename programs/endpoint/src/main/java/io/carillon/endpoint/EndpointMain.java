// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint;

import io.carillon.endpoint.cli.EndpointCommand;
import io.carillon.wsrep.NameCache;

/** Where the process begins. */
public final class EndpointMain {
    private EndpointMain() {
    }

    /** Takes what the launcher was given, the word {@code endpoint} first. */
    public static void main(final String[] arguments) {
        NameCache.shorten();
        final int status = EndpointCommand.belowRoot().execute(arguments);
        System.out.flush();
        System.err.flush();
        // Not exit: whatever must be closed was closed by the command, and other threads have nothing to say any more.
        Runtime.getRuntime().halt(status);
    }
}
