// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar;

import io.carillon.sidecar.cli.ServiceCommands;
import io.carillon.sidecar.process.Sidecar;
import io.carillon.sidecar.process.SidecarArguments;
import io.carillon.sidecar.process.SidecarConfig;
import io.carillon.wsrep.NameCache;
import java.io.IOException;

/** Where the process begins. */
public final class Main {
    private static final int FAILED = 1;
    private static final int MISUSED = 2;

    private Main() {
    }

    public static void main(final String[] arguments) {
        NameCache.shorten();
        final SidecarArguments sidecar = SidecarArguments.of(arguments);
        final int status = sidecar != null ? run(sidecar, arguments) : ServiceCommands.run(arguments);
        System.out.flush();
        System.err.flush();
        // Not exit: whatever must be closed was closed by the command, and other threads have nothing to say any more.
        Runtime.getRuntime().halt(status);
    }

    private static int run(final SidecarArguments sidecar, final String[] arguments) {
        final SidecarConfig settings;
        try {
            settings = sidecar.settings();
        } catch (final IllegalArgumentException e) {
            System.err.println("carillon: " + e.getMessage());
            return MISUSED;
        }
        try {
            return settings == null ? ServiceCommands.run(arguments) : new Sidecar(settings, sidecar).run();
        } catch (final IOException e) {
            System.err.println("carillon: " + e.getMessage());
            return FAILED;
        }
    }
}
