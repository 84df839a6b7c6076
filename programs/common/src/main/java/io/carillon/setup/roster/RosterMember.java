// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.roster;

import com.google.protobuf.ByteString;
import io.carillon.setup.roster.RosterMessages.KeyRecord;
import io.carillon.setup.roster.RosterMessages.MemberRecord;
import io.carillon.setup.roster.RosterMessages.Place;
import io.carillon.setup.roster.RosterMessages.Reply;
import io.carillon.setup.roster.RosterMessages.Roster;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** One member, and what it does to its own record: it renews its certificate, and takes its steps of rotations and removals. */
public record RosterMember(MemberStore store, Signatures signatures, RosterNetwork network, InstantSource clock) {
    public static final Duration USUAL_LIFETIME = Duration.ofDays(365);
    private static final int OFFER = 0;
    private static final int SWITCH = 2;

    /** The record of a machine that belongs to no cluster yet. */
    public MemberRecord newRecord() {
        final KeyRecord authority = signatures.firstAuthority();
        return renewed(MemberRecord.newBuilder().setId(signatures.idOf(authority.getCertificate())).addAuthorities(authority)
            .setNeedsRestart(true).build());
    }

    /** Makes this member the only one of a new roster, unless it has a roster. */
    public void found(final String cluster, final RosterEntry self, final Duration lifetime, final List<String> awaited)
        throws IOException {
        store.update(before -> {
            if (before.hasRoster()) {
                return before;
            }
            final MemberRecord own = newRecord();
            return own.toBuilder().setIsFounder(true).setRoster(Roster.newBuilder()
                .setClusterId(signatures.random(Long.BYTES).asReadOnlyByteBuffer().getLong()).setClusterName(cluster)
                .setCertificateLifetimeMs(lifetime.toMillis()).addAllAwaited(awaited)
                .putMembers(own.getId(), self.toBuilder().addAuthorities(own.getAuthorities(0).getCertificate()).build())).build();
        });
        advance();
    }

    /** Does all that is due. */
    public MemberRecord advance() throws IOException {
        return store.update(before -> {
            MemberRecord own = edited(before, entry -> entry.setKnownRemovals(Rosters.removals(before.getRoster())));
            while (Rosters.behindInRotation(own.getRoster()).contains(own.getId())) {
                own = step(own);
            }
            return renewed(own);
        });
    }

    /** The member's service runs with its certificate. The roster follows the name and the place that its settings have. */
    public void started(final Optional<String> name, final Optional<Place> place) throws IOException {
        store.update(before -> {
            final MemberRecord own = edited(before,
                entry -> entry.setHasStarted(true).setName(name.orElse(entry.getName())).setPlace(place.orElse(entry.getPlace())));
            return own.toBuilder().setRoster(Rosters.notAwaiting(own.getRoster(), entryOf(before).getName())).build();
        });
    }

    /** Throws if the member was removed, or never admitted. */
    public static RosterEntry entryOf(final MemberRecord own) throws RosterRefusal {
        if (!own.getRoster().containsMembers(own.getId())) {
            throw new RosterRefusal(Reply.Verdict.UNAVAILABLE, own.hasRoster() ? identityOf(own).whyUnlisted(own.getRoster())
                : "this machine has not been admitted to a cluster: run 'carillon join' again");
        }
        return own.getRoster().getMembersOrThrow(own.getId());
    }

    public static Identity identityOf(final MemberRecord own) {
        return new Identity(own.getId(), own.getAuthorities(0).getCertificate());
    }

    private MemberRecord step(final MemberRecord own) throws RosterRefusal {
        final RosterEntry before = entryOf(own);
        if (!before.getAuthoritiesList().equals(certificatesOf(own))) {
            throw new RosterRefusal(Reply.Verdict.UNAVAILABLE, before.getName() + " lacks the key that it has offered for a rotation, as"
                + " after a restore of its machine. Run 'carillon remove " + before.getName() + "' on another node, and join it again");
        }
        final MemberRecord next = switch ((int) (before.getStage() % Rosters.STEPS)) {
            case OFFER -> own.toBuilder().addAuthorities(signatures.nextAuthority(own.getId())).build();
            case SWITCH -> own.toBuilder().removeAuthorities(0).clearLink().clearServer().build();
            default -> own;
        };
        return edited(next, entry -> entry.setStage(before.getStage() + 1).clearAuthorities().addAllAuthorities(certificatesOf(next)));
    }

    private static List<ByteString> certificatesOf(final MemberRecord own) {
        return own.getAuthoritiesList().stream().map(KeyRecord::getCertificate).toList();
    }

    /** A certificate is renewed at half its life, and also if a clock that was ahead has made it last too long. */
    MemberRecord renewed(final MemberRecord own) {
        final long lifetimeMs = own.hasRoster() ? own.getRoster().getCertificateLifetimeMs() : USUAL_LIFETIME.toMillis();
        final long leftMs = own.getLink().getExpiresMs() - clock.millis();
        final MemberRecord.Builder next = own.toBuilder();
        if (leftMs < lifetimeMs / 2 || leftMs > lifetimeMs) {
            next.setLink(signatures.linkCertificate(own.getAuthorities(0), clock.millis() + lifetimeMs));
        }
        return (own.hasServer() ? next : next.setServer(signatures.serverCertificate(own.getAuthorities(0)))).build();
    }

    private static MemberRecord edited(final MemberRecord own, final UnaryOperator<RosterEntry.Builder> edit) {
        final RosterEntry before = own.getRoster().getMembersMap().get(own.getId());
        if (before == null) {
            return own;
        }
        final RosterEntry.Builder after = edit.apply(before.toBuilder());
        return after.build().equals(before) ? own : own.toBuilder()
            .setRoster(own.getRoster().toBuilder().putMembers(own.getId(), after.setVersion(before.getVersion() + 1).build())).build();
    }
}
