// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli;

/** Where every command begins that is no service. */
public final class CliMain {
    private CliMain() {
    }

    public static void main(final String[] arguments) {
        System.setProperty("mariadb.logging.disable", "true"); // the driver would print each error that the command handles
        final int status = CommandTree.toRun(arguments).execute(arguments);
        System.out.flush();
        System.exit(status);
    }
}
