// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.setup;

import io.carillon.doctor.setup.NodeConfiguration;
import io.carillon.setup.roster.Applicant;
import io.carillon.setup.roster.JoinToken;
import io.carillon.setup.roster.RosterMessages.Application;
import io.carillon.setup.roster.RosterMessages.MemberRecord;
import io.carillon.setup.roster.RosterMessages.Place;
import io.carillon.setup.roster.RosterMessages.Reply;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import io.carillon.setup.roster.RosterRefusal;
import io.carillon.setup.roster.Rosters;
import io.carillon.sidecar.state.DataDirectoryContents;
import io.carillon.wsrep.text.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;

/** Has the cluster admit this machine. Everything that can be checked is checked by a trial, before the token is used up. */
final class Enrolment {
    private final ThisMachine machine;
    private final Applicant applicant;
    private final Application.Builder application;
    private Reply reply = Reply.getDefaultInstance();

    /** {@code server} is empty unless the machine will need a snapshot. */
    Enrolment(final ThisMachine machine, final JoinToken token, final RosterEntry.Builder self, final String server) {
        this.machine = machine;
        applicant = new Applicant(machine.trust().member(), token);
        application = Application.newBuilder().setName(self.getName()).setPlace(self.getPlace()).setServer(server)
            .addAllServerAuthorities(self.getServerAuthoritiesList());
    }

    /** Throws if this machine is a member of another cluster, or in another role. */
    static void requireFit(final ThisMachine machine, final JoinToken token) throws IOException {
        final MemberRecord own = new Applicant(machine.trust().member(), token).requireSameCluster();
        final RosterEntry listed = own.getRoster().getMembersMap().get(own.getId());
        if (listed != null && listed.getRole() != token.role()) {
            throw new IOException("this machine has the role " + Rosters.text(listed.getRole()) + ", and the token is for the role "
                + Rosters.text(token.role()) + ". To change it, see \"Start over\" in security.md");
        }
    }

    /** Lets the cluster call these {@code ports} back. A member that {@code isConfigured} also goes on without an answer. */
    Reply trial(final List<Integer> ports, final boolean isConfigured) throws IOException {
        try (HeldPorts _ = new HeldPorts(ports)) {
            reply = applicant.trial(application.clone().addAllPorts(ports).build());
        } catch (final IOException e) {
            final MemberRecord own = machine.trust().read();
            if (e instanceof RosterRefusal || !isConfigured || !own.getRoster().containsMembers(own.getId())) {
                throw e;
            }
            machine.transcript().note("No node accepts this token now, but this machine has its keys already.");
            reply = Reply.newBuilder().setRoster(own.getRoster()).build();
        }
        return reply;
    }

    /** Whether the trial has shown that this machine needs to be admitted. */
    boolean isNeeded() throws IOException {
        final MemberRecord own = machine.trust().read();
        return !own.hasRoster() || !reply.getRoster().containsMembers(own.getId());
    }

    /** Follows the trial. */
    Reply enrol() throws IOException {
        if (isNeeded()) {
            machine.transcript().step("Enrol " + application.getName() + " in cluster " + reply.getRoster().getClusterName()
                + ", with keys in " + machine.trust().path(), () -> {
                    machine.trust().create(ThisMachine.user());
                    reply = applicant.enrol(application.build());
                });
        }
        return reply;
    }

    /** A node of one cluster must not get the keys of another, whose snapshot could replace its data. */
    void requireSameHistory(final NodeConfiguration node) throws IOException {
        final Path file = node.dataDirectory().resolve("grastate.dat");
        final String saved = Files.exists(file) ? SavedText.read(file) : "";
        if (isNeeded() && !saved.contains(reply.getWelcome().getGroup())
            && !DataDirectoryContents.databases(node.dataDirectory()).isEmpty()) {
            throw new IOException("this node has databases, and " + file + " does not say that they are those of the token's cluster."
                + " To give them up, see \"Start over\" in security.md");
        }
    }

    static List<Place> places(final Reply reply, final Predicate<RosterEntry> wanted) {
        return Rosters.entries(reply.getRoster(), wanted.and(RosterEntry::getHasStarted)).stream().map(RosterEntry::getPlace).toList();
    }
}
