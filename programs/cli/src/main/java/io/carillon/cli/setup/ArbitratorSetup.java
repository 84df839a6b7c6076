// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.setup;

import io.carillon.cli.roster.RunningMember;
import io.carillon.group.transport.PeerAddress;
import io.carillon.service.process.ServerOptions;
import io.carillon.setup.roster.JoinToken;
import io.carillon.setup.roster.RosterMessages.Reply;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import io.carillon.setup.roster.Rosters;
import io.carillon.sidecar.process.ArbitratorConfig;
import io.carillon.wsrep.options.ProviderOptions;
import io.carillon.wsrep.text.ConfigurationFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code carillon join} and {@code carillon secure} with a token for an arbitrator. */
record ArbitratorSetup(ThisMachine machine, JoinToken token) {
    private static final Path FILE = ThisMachine.CONFIGURATION.resolve("arbitrator.conf");
    private static final String USUAL_LOG = "/var/lib/carillon/arbitrator";

    void join(final NewMemberOptions member) throws IOException {
        final ConfigurationFile before = ArbitratorConfig.readFile(FILE);
        if (!before.text("address", "").isEmpty() && !hasTrust(before)) {
            throw new IOException(FILE + " describes an arbitrator already. To encrypt its links, run 'carillon secure' with the token");
        }
        final RosterEntry.Builder self = identify(member.name(), member.port());
        final Enrolment enrolment = new Enrolment(machine, token, self, "");
        enrolment.trial(hasTrust(before) ? List.of() : List.of(member.port()), hasTrust(before));
        final Reply reply = enrolment.enrol();
        if (!hasTrust(before)) {
            final String listen = OwnAddress.isIpv6(self.getPlace()) ? "gmcast.listen_addr=tcp://[::]:" + member.port() : "";
            machine.configure(FILE, Map.of("name", self.getName(), "group", reply.getRoster().getClusterName(),
                "address", Enrolment.places(reply, Rosters::isNode).stream().map(Rosters::text)
                    .collect(Collectors.joining(",", "gcomm://", "")), "log", before.text("log", USUAL_LOG),
                "options", withTrust("base_host=" + self.getPlace().getHost(), listen, before.text("options", ""), member.options())));
        }
        Unit.ARBITRATOR.enable(machine.transcript());
        start();
        if (!machine.transcript().isDryRun()) {
            new Summary(machine).ofRunning(running());
        }
    }

    void secure() throws IOException {
        final ArbitratorConfig before = ArbitratorConfig.of(FILE, Map.of());
        final boolean isConfigured = hasTrust(ArbitratorConfig.readFile(FILE));
        final Map<String, String> options = NewMemberOptions.parsed(before.options());
        final int port = PeerAddress.parse(options.getOrDefault("gmcast.listen_addr", ":" + options.getOrDefault("base_port", "4567")),
            PeerAddress.DEFAULT_PORT).port();
        final Enrolment enrolment = new Enrolment(machine, token, identify(Optional.of(before.name()), port), "");
        if (!enrolment.trial(List.of(), isConfigured).getRoster().getClusterName().equals(before.group())) {
            throw new IOException("this arbitrator belongs to cluster " + before.group() + ", and the token is from another cluster");
        }
        if (machine.needsRestart()) {
            running().requireSpare();
        }
        enrolment.enrol();
        if (!isConfigured) {
            machine.configure(FILE, Map.of("options", withTrust(before.options())));
        }
        start();
    }

    private RosterEntry.Builder identify(final Optional<String> name, final int port) throws IOException {
        return machine.identify(name, ServerOptions.NONE, port, Optional.of(token.contacts().getFirst().place()));
    }

    private static boolean hasTrust(final ConfigurationFile file) {
        return file.text("options", "").contains(ProviderOptions.TRUST);
    }

    private String withTrust(final String... options) {
        return Stream.concat(Stream.of(options), Stream.of(ProviderOptions.TRUST + "=" + machine.trust().path()))
            .filter(part -> !part.isBlank()).collect(Collectors.joining(";"));
    }

    private static RunningMember running() throws IOException {
        final Path log = ArbitratorConfig.of(FILE, Map.of()).log();
        if (log == null) {
            throw new IOException("the command cannot watch an arbitrator without a log directory. Set log = " + USUAL_LOG + " in " + FILE);
        }
        return new RunningMember(log);
    }

    private void start() throws IOException {
        if (machine.needsRestart()) {
            Unit.ARBITRATOR.stop(machine.transcript());
            machine.restarted();
        }
        new Startup(machine.transcript()).arbitrator(machine.transcript().isDryRun() ? new RunningMember(Path.of(USUAL_LOG)) : running());
    }
}
