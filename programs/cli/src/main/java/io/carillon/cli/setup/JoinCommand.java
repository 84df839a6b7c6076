// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.setup;

import io.carillon.endpoint.process.EndpointSettings;
import io.carillon.service.process.Programs;
import io.carillon.service.process.ServerOptions;
import io.carillon.setup.roster.JoinToken;
import io.carillon.setup.roster.RosterMember;
import io.carillon.setup.roster.RosterMessages.Place;
import io.carillon.setup.roster.RosterMessages.Reply;
import io.carillon.setup.roster.Rosters;
import io.carillon.sql.LoginOptions;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code carillon join}. */
@Command(name = "join", mixinStandardHelpOptions = true, sortOptions = false, abbreviateSynopsis = true, description = {
    "Adds this machine to a cluster, as the node, arbitrator or endpoint that its token is for. 'carillon init' and 'carillon token' "
        + "print tokens. A node takes a snapshot of the cluster's data and accounts, and refuses to replace its own unasked.",
    "Run it as root. If it is interrupted, run it again with the same token."},
    footer = {"", "Examples:",
        "  $ carillon join TOKEN",
        "  $ carillon join --token-file token.txt --address 10.0.0.2 --json"})
public final class JoinCommand implements Callable<Integer> {
    @Mixin
    private final TokenSource source = new TokenSource();

    @Option(names = "--replace-data", description = "Let the snapshot destroy the databases and accounts that this server has.")
    private boolean replacesData;

    @Mixin
    private final NewMemberOptions member = new NewMemberOptions();

    @Mixin
    private final SetupOptions setup = new SetupOptions();

    @Mixin
    private final LoginOptions login = new LoginOptions();

    @Override
    public Integer call() throws IOException {
        return setup.run(machine -> {
            final JoinToken token = source.read();
            Enrolment.requireFit(machine, token);
            switch (token.role()) {
                case NODE -> new NodeJoin(machine, new NodeSetup(machine), member, login, replacesData).run(token);
                case ARBITRATOR -> new ArbitratorSetup(machine, token).join(member);
                default -> joinAsEndpoint(machine, token);
            }
        });
    }

    private void joinAsEndpoint(final ThisMachine machine, final JoinToken token) throws IOException {
        final EndpointSettings before = EndpointSettings.of(null, Map.of());
        if (before.peerTls() instanceof EndpointSettings.PeerFiles || before.seeds().isEmpty() && !Unit.ENDPOINT.state().isStopped()) {
            throw new IOException("this machine has an endpoint that was set up by hand. Stop it, and remove peer_cert, peer_key and"
                + " peer_ca from " + EndpointSettings.USUAL_FILE);
        }
        if (!member.options().isEmpty()) {
            throw new IOException("an endpoint takes no --options: its settings are in " + EndpointSettings.USUAL_FILE);
        }
        final Enrolment enrolment = new Enrolment(machine, token,
            machine.identify(member.name(), ServerOptions.NONE, HeldPorts.ENDPOINTS, Optional.of(token.contacts().getFirst().place())), "");
        enrolment.trial(List.of(), before.peerTls() != null);
        final Reply reply = enrolment.enrol();
        if (machine.needsRestart() || before.peerTls() == null) {
            machine.configure(EndpointSettings.USUAL_FILE, Map.of("trust", machine.trust().path().toString(),
                "seeds", Enrolment.places(reply, Rosters::isNode).stream().map(Place::getHost).collect(Collectors.joining(", "))));
            Unit.ENDPOINT.stop(machine.transcript());
            machine.restarted();
        }
        new Startup(machine.transcript()).endpoint();
        if (!machine.transcript().isDryRun()) {
            final Summary summary = new Summary(machine);
            summary.connect(Programs.find("mariadb").isPresent() ? "mariadb" : "mysql",
                List.of(RosterMember.entryOf(machine.trust().read())));
            if (reply.hasWelcome()) {
                summary.survives(reply.getWelcome().getFailuresSurvived(), reply.getWelcome().getSentence());
            }
        }
    }
}
