// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.setup;

import com.google.protobuf.ByteString;
import io.carillon.doctor.program.ServerProgram;
import io.carillon.doctor.setup.ServerSession;
import io.carillon.setup.recipe.Recipe;
import io.carillon.setup.roster.JoinToken;
import io.carillon.setup.roster.RosterMessages.Reply;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import io.carillon.setup.roster.RosterMessages.Welcome;
import io.carillon.setup.roster.Rosters;
import io.carillon.sidecar.state.DataDirectoryContents;
import io.carillon.sidecar.state.DiscardFile;
import io.carillon.sidecar.trust.MemberTrust;
import io.carillon.sidecar.trust.SharedSettings;
import io.carillon.sql.LoginOptions;
import io.carillon.wsrep.file.WholeFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/** {@code carillon join} with a token for a node. */
record NodeJoin(ThisMachine machine, NodeSetup node, NewMemberOptions member, LoginOptions login, boolean replacesData) {
    private static final String ACCOUNTS_OF_USERS = "SELECT DISTINCT User FROM mysql.user WHERE User NOT IN"
        + " ('', 'root', 'mysql', 'PUBLIC', 'mariadb.sys', 'debian-sys-maint') AND User NOT LIKE 'mysql.%' ORDER BY 1 LIMIT 10";
    /** A former node of this cluster would otherwise catch up from the log, and keep what it has written as a plain server. */
    private static final String NO_POSITION = """
        # GALERA saved state
        version: 2.1
        uuid:    00000000-0000-0000-0000-000000000000
        seqno:   -1
        safe_to_bootstrap: 0
        """;

    void run(final JoinToken token) throws IOException {
        final RosterEntry.Builder self = node.identify(member, Optional.of(token.contacts().getFirst().place()));
        final ServerProgram program = node.server().program();
        final Enrolment enrolment = new Enrolment(machine, token, self,
            node.isConfigured() ? "" : program.product() + " " + program.version());
        final Reply trial = enrolment.trial(node.newPorts(self.getPlace()), node.isConfigured());
        if (node.isConfigured()) {
            node.requireUnchanged(member.options());
            if (Files.exists(DiscardFile.in(node.before().dataDirectory()))
                && MemberTrust.remembered(node.before().stateDirectory()).isEmpty()) {
                requireNoDatabases(); // it has never run as a node, so they are not from a snapshot
            }
            enrolment.requireSameHistory(node.before());
            enrolment.enrol();
        } else {
            requireNoDatabases();
            requireNoAccounts(enrolment.isNeeded());
            new Preflight(machine, node.server()).examine(recipe(self.build(), trial), List.of());
            configure(self.build(), enrolment.enrol());
        }
        node.startServer(Startup.Waiting.IDLE);
        node.finish();
    }

    private Recipe recipe(final RosterEntry self, final Reply reply) throws IOException {
        return node.recipe(reply.getRoster().getClusterName(), self, Enrolment.places(reply, Rosters::isInRing), shared -> {
            new TreeMap<>(reply.getWelcome().getOptionsMap()).forEach((name, value) -> {
                if (SharedSettings.FILES.containsKey(name) || SharedSettings.OPTIONS.contains(name)) {
                    shared.option(name, SharedSettings.FILES.containsKey(name) ? ThisMachine.secretFile(name) : value);
                }
            });
            return shared;
        }, member.options());
    }

    private void configure(final RosterEntry self, final Reply reply) throws IOException {
        final Welcome welcome = reply.getWelcome();
        for (final String option : new TreeSet<>(SharedSettings.FILES.keySet())) {
            if (welcome.containsOptions(option)) {
                machine.writeSecret(ThisMachine.secretFile(option), welcome.getFilesOrDefault(option, ByteString.EMPTY).toByteArray());
            }
        }
        final Path data = node.before().dataDirectory();
        node.configure(recipe(self, reply), () -> {
            requireNoDatabases();
            machine.transcript().step("Let a snapshot of the cluster replace the data in " + data, () -> {
                WholeFile.secret(data.resolve("grastate.dat"), ThisMachine.user()).write(NO_POSITION);
                WholeFile.secret(DiscardFile.in(data), ThisMachine.user()).write(UUID.fromString(welcome.getGroup()) + "\n");
            });
        });
        node.explainFirewall(self.getPlace());
    }

    private void requireNoDatabases() throws IOException {
        requireNone("databases", DataDirectoryContents.databases(node.before().dataDirectory()));
    }

    /** A command that was interrupted may have stopped the server. It has listed the accounts before it has enrolled. */
    private void requireNoAccounts(final boolean isFirstRun) throws IOException {
        try (ServerSession session = InstalledServer.logIn(login)) {
            // The unit may name another data directory than the option files do.
            if (!Files.isSameFile(Path.of(session.variable("datadir")), node.before().dataDirectory())) {
                throw new IOException("the server runs with the data directory " + session.variable("datadir") + ", which its option files"
                    + " do not name. Set datadir there, and repeat the command");
            }
            requireNone("accounts", session.query(ACCOUNTS_OF_USERS).stream().map(List::getFirst).toList());
        } catch (final SQLException e) {
            if (isFirstRun && !replacesData) {
                throw new IOException("joining would replace this server's accounts, which cannot be listed: " + e.getMessage() + ". Start"
                    + " the server, or log in with --ask-password or --defaults-file. To give the accounts up, add --replace-data", e);
            }
        }
    }

    private void requireNone(final String what, final List<String> names) throws IOException {
        if (!names.isEmpty() && !replacesData) {
            throw new IOException("joining would destroy these " + what + " of this server: " + String.join(", ", names)
                + ". To keep them, dump them first. To give them up, add --replace-data");
        }
    }
}
