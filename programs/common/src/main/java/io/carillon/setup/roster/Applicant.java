// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.roster;

import io.carillon.setup.roster.RosterMessages.Application;
import io.carillon.setup.roster.RosterMessages.MemberRecord;
import io.carillon.setup.roster.RosterMessages.Reply;
import io.carillon.setup.roster.RosterMessages.Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The side of an enrolment that has the token. */
public record Applicant(RosterMember member, JoinToken token) {
    /** Asks whether this machine would be admitted. It stores nothing, and does not use the token up. */
    public Reply trial(final Application application) throws IOException {
        final MemberRecord own = requireSameCluster();
        final Application trial = application.toBuilder().setIsTrial(true).build();
        final Optional<Reply> reply = own.getId().isEmpty() ? Optional.empty() : ask(member.renewed(own), trial);
        return reply.isPresent() ? reply.get() : ask(member.newRecord(), trial).orElseThrow();
    }

    /** Has this machine admitted, under a new id if its former id was removed. After an interruption it can simply be called again. */
    public Reply enrol(final Application application) throws IOException {
        final Optional<Reply> again = requireSameCluster().getId().isEmpty() ? Optional.empty()
            : ask(member.store().update(member::renewed), application);
        // The key is stored before it is shown, since the token serves only that key from then on.
        final Reply reply = again.isPresent() ? again.get() : ask(member.store().update(removed -> member.newRecord()), application)
            .orElseThrow(() -> new IOException("this machine was removed while it joined"));
        member.store().update(own -> own.toBuilder()
            .setRoster(own.hasRoster() ? Rosters.merge(own.getRoster(), reply.getRoster(), member.clock().millis()) : reply.getRoster())
            .build());
        member.advance();
        return reply;
    }

    /** Returns this machine's record, which is empty before its first attempt. */
    public MemberRecord requireSameCluster() throws IOException {
        final MemberRecord own = member.store().read();
        if (own.hasRoster() && own.getRoster().getClusterId() != token.clusterId()) {
            throw new RosterRefusal("this machine belongs to cluster " + own.getRoster().getClusterName() + ", and the token is from"
                + " another cluster. To move the machine, see \"Start over\" in security.md");
        }
        return own;
    }

    /** Empty if that id was removed. */
    private Optional<Reply> ask(final MemberRecord own, final Application application) throws IOException {
        final List<String> failures = new ArrayList<>();
        for (final JoinToken.Contact contact : token.contacts()) {
            final Request request = Request.newBuilder()
                .setApplication(application.toBuilder().setSecret(token.secret()).setClockMs(member.clock().millis())).build();
            try {
                final Reply reply = member.network().call(own, contact.place(), (callee, saysRemoved) -> requireSame(contact, callee),
                    request);
                return reply.getVerdict() == Reply.Verdict.REMOVED ? Optional.empty() : Optional.of(RosterRefusal.unlessGranted(reply));
            } catch (final IOException e) {
                if (e instanceof RosterRefusal refusal && refusal.verdict() == Reply.Verdict.REFUSED) {
                    throw refusal;
                }
                failures.add("\n  " + Rosters.text(contact.place()) + ": " + e.getMessage());
            }
        }
        throw new IOException("no node has admitted this machine:" + String.join("", failures));
    }

    private static void requireSame(final JoinToken.Contact contact, final Identity callee) throws IOException {
        if (!callee.fingerprint().equals(contact.fingerprint())) {
            throw new IOException("the node there has another key than the token names, so the token is from another cluster, or older"
                + " than the last 'carillon rotate'." + TokenClaims.NEW_TOKEN);
        }
    }
}
