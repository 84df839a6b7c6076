// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.setup;

import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.cli.roster.RunningMember;
import io.carillon.cli.roster.Transcript;
import io.carillon.doctor.setup.NodeConfiguration;
import io.carillon.service.process.ServerOptions;
import io.carillon.setup.recipe.Product;
import io.carillon.setup.recipe.Recipe;
import io.carillon.setup.roster.JoinToken;
import io.carillon.setup.roster.RosterMember;
import io.carillon.setup.roster.RosterMessages.Place;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import io.carillon.setup.roster.Rosters;
import io.carillon.sidecar.trust.Exposure;
import io.carillon.sql.LoginOptions;
import io.carillon.wsrep.options.ProviderOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** {@code carillon secure} on a node. It adds one option file, and leaves the operator's files and provider options as they are. */
record NodeSecuring(ThisMachine machine, InstalledServer server, NodeConfiguration before, LoginOptions login) {
    private static final String HEADER = """
        # Written by 'carillon secure'. These settings replace those of the same names in the other option files.
        # The node finds the members that join later without a change of wsrep_cluster_address.
        """;

    void run(final Optional<JoinToken> token) throws IOException {
        requireOpenNode();
        final Transcript transcript = machine.transcript();
        final RunningMember running = new RunningMember(before.stateDirectory());
        final boolean isConfigured = before.options().text(ProviderOptions.TRUST).equals(machine.trust().path().toString());
        final RosterEntry.Builder self = machine.identify(Optional.empty(), before.server(), before.listen().port(),
            token.map(given -> given.contacts().getFirst().place())).addAllServerAuthorities(server.ownAuthorities(before.server()));
        final Recipe recipe = recipe(self.getPlace());
        if (!isConfigured) {
            new Preflight(machine, server).examine(recipe, List.of());
            running.requireSpare();
            requireRunByUnit(running);
            if (recipe.settings().containsKey("wsrep_sst_auth") && server.unit().state().isActive()) {
                SystemAccount.provide(before.stateDirectory(), login, transcript);
            }
        } else if (token.isEmpty()) {
            machine.trust().readMember(); // a node that has lost its keys must not begin a second roster
        }
        if (token.isPresent()) {
            final Enrolment enrolment = new Enrolment(machine, token.get(), self, "");
            enrolment.trial(List.of(), isConfigured);
            enrolment.requireSameHistory(before);
            enrolment.enrol();
        } else if (!machine.trust().read().hasRoster()) {
            found(running.status(), self);
        }
        if (!isConfigured || machine.needsRestart()) {
            final Path file = server.optionDirectory().resolve("zz-trust.cnf"); // it is read after zz-carillon.cnf
            if (!isConfigured) {
                machine.writeOptionFile(file, HEADER + "\n" + recipe.file().text());
            }
            if (Files.exists(file)) {
                InstalledServer.requireInForce(file);
            }
            stop(running, self.getName());
        }
        new Startup(transcript).node(server, Startup.Waiting.IDLE);
    }

    private void requireOpenNode() throws IOException {
        if (!before.namesCarillon()) {
            throw new IOException("this server is no node of Carillon. 'carillon init' begins a cluster, and 'carillon join' joins one");
        }
        if (before.named().containsKey("socket.ssl_key") || before.options().usesUdp()) {
            throw new IOException("this node uses " + (before.options().usesUdp() ? "UDP" : "certificates of your own") + ", which this"
                + " command does not replace. by-hand.md shows how to protect its links and snapshots");
        }
    }

    private void requireRunByUnit(final RunningMember running) throws IOException {
        if (server.unit().state().isStopped() && running.isRunning() && running.status().path("serverPid").asLong() != 0) {
            throw new IOException("the server runs, but not as the unit " + server.unit().name() + ", which this command would restart."
                + " Stop the server, and start that unit");
        }
    }

    /** The option stands in the cluster's address, because a second line of provider options would hide the operator's line. */
    private Recipe recipe(final Place own) {
        final ServerOptions options = before.server();
        final String address = options.text("wsrep_cluster_address", "");
        final Recipe recipe = new Recipe(server.product())
            .set("wsrep_cluster_address", address + (address.contains("?") ? "&" : "?") + "carillon.trust=" + machine.trust().path())
            .set("wsrep_node_address", Rosters.text(own));
        if (server.product() == Product.MARIADB && !options.text("wsrep_sst_method", "").equals("mariabackup")) {
            recipe.snapshotMethod(ThisMachine.USER);
        }
        return recipe.trustedSnapshots(machine.trust().path(), InstalledServer.hasOwnCertificate(options));
    }

    private void found(final JsonNode status, final RosterEntry.Builder self) throws IOException {
        final List<String> names = status.path("members").findValuesAsText("name");
        if (!status.path("primary").asBoolean() || RunningMember.present(status).size() != status.at("/overview/members").size()) {
            throw new IOException("all members must run, and 'carillon status' misses some. Start them, or take their addresses out of"
                + " wsrep_cluster_address");
        }
        // Two nodes that began at the same time would have two rosters, and refuse each other.
        final String first = RunningMember.present(status).stream().filter(member -> !RunningMember.is(member, "Arbitrator"))
            .map(member -> member.path("name").asText()).sorted().findFirst().orElseThrow();
        if (!first.equals(status.path("node").asText())) {
            throw new IOException("run 'carillon secure' on " + first + ", whose name comes first. It prints the command for this node");
        }
        if (status.at("/overview/problems").findValuesAsText("code").contains(Exposure.HALF_SECURED)) {
            throw new IOException("'carillon secure' has begun on another node. Run it there again, to get the command for this one");
        }
        if (Set.copyOf(names).size() != names.size() || !names.contains(self.getName())) {
            throw new IOException("the members are called " + String.join(", ", names) + ", and this one will be " + self.getName()
                + ". Give each member a name of its own with wsrep_node_name");
        }
        for (final String name : names) {
            ThisMachine.checkedName("the name of a member", name);
        }
        machine.found(status.at("/overview/cluster").asText(), self, RosterMember.USUAL_LIFETIME, names);
    }

    private void stop(final RunningMember running, final String name) throws IOException {
        final Transcript transcript = machine.transcript();
        running.requireSpare();
        if (server.unit().state().isActive() && running.isRunning() && running.status().path("primary").asBoolean()) {
            // Without certificates an endpoint cannot move its clients, so this only hands the writer's role over.
            transcript.step("Drain " + name, () -> running.ask("drain on " + name));
        }
        server.unit().stop(transcript);
        Unit.SIDECAR.restartIfRunning(transcript);
        Unit.ENDPOINT.restartIfRunning(transcript);
        machine.restarted();
    }
}
