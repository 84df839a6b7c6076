// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli;

/** Where every command begins that is no service. */
public final class CliMain {
    private CliMain() {
    }

    public static void main(final String[] visible) {
        // The launcher passes the arguments that may have a token in the environment, which other users cannot read.
        final String hidden = System.getenv("CARILLON_HIDDEN_ARGUMENTS");
        final String[] arguments = hidden == null || visible.length != 1 ? visible : (visible[0] + hidden).split("\037", -1);
        System.setProperty("mariadb.logging.disable", "true"); // the driver would print each error that the command handles
        final int status = CommandTree.toRun(arguments).execute(arguments);
        System.out.flush();
        System.exit(status);
    }
}
