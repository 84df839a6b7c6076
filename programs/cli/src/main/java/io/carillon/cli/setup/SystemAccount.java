// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.setup;

import io.carillon.cli.roster.Transcript;
import io.carillon.cli.sql.OwnServerLogin;
import io.carillon.sql.LoginOptions;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.io.IOException;
import java.nio.file.Path;

/** The account mysql@localhost, as which endpoints, the scrub and MariaDB's snapshots log in by the server's socket. */
final class SystemAccount {
    private static final String ACCOUNT = ThisMachine.USER + "@localhost";

    private SystemAccount() {
    }

    /** Creates the account unless it exists. MySQL's plugin admits the system user without the password, which nobody knows. */
    static void provide(final Path stateDirectory, final LoginOptions login, final Transcript transcript) throws IOException {
        try {
            final Server server = new OwnServerLogin(stateDirectory).connect(login);
            try {
                final String usable = server.isMariaDb()
                    ? "SELECT 1 FROM mysql.user WHERE User = '" + ThisMachine.USER + "' AND Host = 'localhost'"
                    : "SELECT 1 FROM mysql.global_grants WHERE USER = '" + ThisMachine.USER + "' AND HOST = 'localhost'";
                if (server.query(usable).isEmpty()) {
                    transcript.step("Create the account " + ACCOUNT, () -> create(server));
                }
            } finally {
                server.disconnect();
            }
        } catch (final StepFailure e) {
            throw new IOException("the server does not show its accounts: " + e.getMessage(), e);
        }
    }

    private static void create(final Server server) throws IOException {
        try {
            if (server.isMariaDb()) {
                server.run("GRANT ALL ON *.* TO " + ACCOUNT + " IDENTIFIED VIA unix_socket WITH GRANT OPTION");
            } else {
                server.run("CREATE USER IF NOT EXISTS " + ACCOUNT + " IDENTIFIED BY RANDOM PASSWORD PASSWORD EXPIRE NEVER");
                server.run("GRANT CONNECTION_ADMIN ON *.* TO " + ACCOUNT);
            }
        } catch (final StepFailure e) {
            throw new IOException("the server refuses to create " + ACCOUNT + ": " + e.getMessage(), e);
        }
    }
}
