// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.roster;

import com.google.protobuf.ByteString;
import io.carillon.setup.roster.RosterMessages.Endorsement;
import io.carillon.setup.roster.RosterMessages.MemberRecord;
import io.carillon.setup.roster.RosterMessages.Place;
import io.carillon.setup.roster.RosterMessages.Reply;
import io.carillon.setup.roster.RosterMessages.Request;
import io.carillon.setup.roster.RosterMessages.Roster;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/** Two members exchange their rosters, and both keep what is new to them. */
public record Gossip(RosterMember member) {
    private static final int SPONSORS_MAX = 8;
    private static final int ENDPOINT_ENTRY_BYTES_MAX = 2048;

    /** Exchanges with all other nodes and arbitrators. The result has the reason for each that has not answered, by its id. */
    public Map<String, String> withAll() throws IOException {
        final MemberRecord own = member.store().read();
        final Map<String, String> failures = new ConcurrentHashMap<>();
        member.network().runAll(Rosters.ids(own.getRoster(), Rosters::isInRing).stream().filter(id -> !id.equals(own.getId()))
            .<Runnable>map(id -> () -> {
                try {
                    with(id, Request.newBuilder());
                } catch (final IOException e) {
                    failures.put(id, String.valueOf(e.getMessage()));
                }
            }).toList());
        return failures;
    }

    /** Exchanges with whichever member is at that place, and returns the roster that this member is then known to have. */
    public Roster at(final Place place) throws IOException {
        return exchange(place, id -> true, Request.newBuilder());
    }

    void with(final String id, final Request.Builder request) throws IOException {
        final RosterEntry entry = member.store().roster().getMembersMap().get(id);
        if (entry == null) {
            throw new IOException("that member was removed");
        }
        exchange(entry.getPlace(), id::equals, request);
    }

    private Roster exchange(final Place place, final Predicate<String> isMeant, final Request.Builder request) throws IOException {
        final MemberRecord own = member.store().read();
        final AtomicReference<String> calleeId = new AtomicReference<>();
        final Reply reply = member.network().call(own, place, (callee, saysRemoved) -> {
            final Roster roster = member.store().roster();
            if (saysRemoved && callee.entryIn(roster).isEmpty()) {
                throw new RosterRefusal(Reply.Verdict.REMOVED, "the member at " + Rosters.text(place) + " has newer keys, and says that"
                    + " this member was removed from the cluster. To come back, run 'carillon join' here with a new token");
            }
            if (!Rosters.isInRing(callee.entryIn(roster).orElseThrow(() -> new IOException(callee.whyUnlisted(roster))))
                || !isMeant.test(callee.id())) {
                throw new IOException("another member answers at " + Rosters.text(place));
            }
            calleeId.set(callee.id());
        }, request.setRoster(own.getRoster()).build());
        member.store().updateRoster(roster -> {
            if (roster.containsRemoved(Objects.requireNonNull(calleeId.get()))) {
                throw new IOException("that member was removed");
            }
            return reply.getVerdict() == Reply.Verdict.REMOVED ? Rosters.without(roster, own.getId())
                : Rosters.merge(roster, RosterRefusal.unlessGranted(reply).getRoster(), member.clock().millis());
        });
        member.advance();
        return RosterRefusal.unlessGranted(reply).getRoster();
    }

    Reply answer(final Identity caller, final Request request) throws IOException {
        final Roster merged = member.store().updateRoster(roster -> {
            final Roster told = request.getRoster();
            final RosterEntry entry = recognised(caller, roster, told).orElseThrow(() -> new RosterRefusal(
                roster.containsRemoved(caller.id()) ? Reply.Verdict.REMOVED : Reply.Verdict.UNAVAILABLE, caller.whyUnlisted(roster)));
            return Rosters.merge(roster, Rosters.isInRing(entry) ? told : toldByEndpoint(caller.id(), entry, roster, told),
                member.clock().millis());
        });
        if (!request.getClaimant().isEmpty()) {
            if (!Rosters.isNode(merged.getMembersOrDefault(caller.id(), RosterEntry.getDefaultInstance()))) {
                throw new RosterRefusal("only a node may admit members");
            }
            member.store().updateRoster(roster -> TokenClaims.with(roster, request.getClaimedToken(), request.getClaimant()));
        }
        return Reply.newBuilder().setRoster(member.advance().getRoster()).build();
    }

    /** An endpoint often runs on an application's machine, so it is believed only about its own keys and progress. */
    private static Roster toldByEndpoint(final String id, final RosterEntry known, final Roster roster, final Roster told) {
        final RosterEntry said = told.getMembersOrDefault(id, known);
        final RosterEntry next = known.toBuilder().setVersion(said.getVersion()).setStage(said.getStage()).clearAuthorities()
            .addAllAuthorities(said.getAuthoritiesList()).setKnownRemovals(said.getKnownRemovals()).setHasStarted(said.getHasStarted())
            .build();
        return next.getAuthoritiesCount() == 0 || next.getSerializedSize() > ENDPOINT_ENTRY_BYTES_MAX ? roster
            : roster.toBuilder().putMembers(id, next).build();
    }

    /** A member that was away recognises a newer node or arbitrator by the signature of its sponsor, even if the sponsor is gone. */
    private Optional<RosterEntry> recognised(final Identity caller, final Roster roster, final Roster told) {
        return trusted(caller.id(), roster, told, SPONSORS_MAX).filter(entry -> entry.getAuthoritiesList().contains(caller.authority()));
    }

    private Optional<RosterEntry> trusted(final String id, final Roster roster, final Roster told, final int depth) {
        if (roster.containsMembers(id) || roster.containsRemoved(id)) {
            return Optional.ofNullable(roster.getMembersMap().get(id));
        }
        final RosterEntry entry = told.getMembersOrDefault(id, RosterEntry.getDefaultInstance());
        if (depth == 0 || !Rosters.isInRing(entry) || entry.getAuthoritiesCount() == 0) {
            return Optional.empty();
        }
        final Endorsement endorsement = entry.getEndorsement();
        return trusted(endorsement.getSponsor(), roster, told, depth - 1).filter(Rosters::isNode)
            .filter(sponsor -> member.signatures().verifies(sponsor.getAuthorities(0), endorsed(id, entry), endorsement.getSignature()))
            .map(sponsor -> RosterEntry.newBuilder().setRole(entry.getRole()).addAuthorities(entry.getAuthorities(0)).build());
    }

    /** What a sponsor signs. */
    static ByteString endorsed(final String id, final RosterEntry entry) {
        return ByteString.copyFromUtf8("carillon member " + id + " " + entry.getRole() + " ").concat(entry.getAuthorities(0));
    }
}
