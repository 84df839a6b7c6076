// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.roster;

import io.carillon.setup.roster.RosterMessages.Application;
import io.carillon.setup.roster.RosterMessages.Endorsement;
import io.carillon.setup.roster.RosterMessages.Place;
import io.carillon.setup.roster.RosterMessages.Reply;
import io.carillon.setup.roster.RosterMessages.Request;
import io.carillon.setup.roster.RosterMessages.Role;
import io.carillon.setup.roster.RosterMessages.Roster;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import io.carillon.setup.roster.RosterMessages.TokenRecord;
import io.carillon.setup.roster.RosterMessages.Welcome;
import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Answers the calls of members and of applicants. */
public final class Sponsor {
    public static final int MEMBERS_MAX = 500;
    private static final int APPLICATION_BYTES_MAX = 32 << 10;
    private static final int ROSTER_BYTES_MAX = 1536 << 10;
    private static final int PORTS_MAX = 4;
    private static final long CLOCK_OFFSET_MAX_MS = 30_000;
    /** The other members call a node well within this time, and tell it what a restore of its machine has made it forget. */
    private static final long CATCH_UP_MS = 10_000;

    private final RosterMember member;
    private final Host host;
    private final Gossip gossip;
    private final long startedMs;

    /** The node that admits. */
    @FunctionalInterface
    public interface Host {
        /** The settings for a new node with that {@code server}. Throws if this node has no majority, or that server does not fit. */
        Welcome welcome(String server) throws IOException;
    }

    public Sponsor(final RosterMember member, final Host host) {
        this.member = member;
        this.host = host;
        gossip = new Gossip(member);
        startedMs = member.clock().millis();
    }

    /** Any thread; it may wait for other members. */
    public Reply answer(final Identity caller, final Request request) {
        try {
            RosterMember.entryOf(member.store().read());
            return request.hasApplication() ? admit(caller, request.getApplication()) : gossip.answer(caller, request);
        } catch (final IOException e) {
            return RosterRefusal.replyFor(e);
        }
    }

    private Reply admit(final Identity caller, final Application application) throws IOException {
        final Roster roster = member.store().roster();
        if (roster.containsRemoved(caller.id())) {
            throw new RosterRefusal(Reply.Verdict.REMOVED, caller.whyUnlisted(roster));
        }
        if (roster.containsMembers(caller.id())) { // it has lost the first answer
            final RosterEntry entry = caller.entryIn(roster).orElseThrow(() -> new RosterRefusal(caller.whyUnlisted(roster)));
            return granted(entry.getRole(), host.welcome(application.getServer()));
        }
        // Nothing else is done or told for a caller without a valid token.
        final String tokenId = JoinToken.idOf(application.getSecret());
        final TokenRecord token = TokenClaims.with(roster, tokenId, caller.id()).getTokensOrThrow(tokenId);
        checkTimes(token, application);
        final RosterEntry entry = entryFor(caller, application, token.getRole());
        final Welcome welcome = host.welcome(application.getServer());
        final Set<String> absent = gossip.withAll().keySet();
        requireRoom(TokenClaims.with(member.store().roster(), tokenId, caller.id()), entry);
        callBack(application);
        requireMajority(token, absent);
        if (application.getIsTrial()) {
            return granted(token.getRole(), welcome.toBuilder().clearFiles().build());
        }
        // The first round tells a majority of this claim. The second one then sees each claim whose first round has ended earlier.
        claim(tokenId, token, caller.id(), absent);
        claim(tokenId, token, caller.id(), absent);
        enter(tokenId, caller.id(), entry);
        gossip.withAll();
        return granted(token.getRole(), welcome);
    }

    private Reply granted(final Role role, final Welcome welcome) throws IOException {
        return Reply.newBuilder().setRoster(member.store().roster())
            .setWelcome(role == Role.NODE ? welcome : welcome.toBuilder().clearOptions().clearFiles().build()).build();
    }

    private void checkTimes(final TokenRecord token, final Application application) throws IOException {
        final long nowMs = member.clock().millis();
        if (nowMs >= token.getExpiresMs()) {
            throw new RosterRefusal("this token expired at " + time(token.getExpiresMs()) + "." + TokenClaims.NEW_TOKEN);
        }
        if (application.getClockMs() < nowMs - CLOCK_OFFSET_MAX_MS || application.getClockMs() > nowMs + CLOCK_OFFSET_MAX_MS) {
            throw new RosterRefusal("the clock of the new machine says " + time(application.getClockMs()) + ", and the cluster's says "
                + time(nowMs) + ". Run 'timedatectl set-ntp true' on the machine that is wrong");
        }
        if (token.getWitnessesCount() == 1 && token.getMadeMs() < startedMs && nowMs < startedMs + CATCH_UP_MS) {
            throw new IOException("the node has just started. Repeat the command in ten seconds");
        }
    }

    private static Instant time(final long ms) {
        return Instant.ofEpochSecond(TimeUnit.MILLISECONDS.toSeconds(ms));
    }

    private RosterEntry entryFor(final Identity caller, final Application application, final Role role) throws RosterRefusal {
        if (!caller.id().equals(member.signatures().idOf(caller.authority())) || !Rosters.isName(application.getName())
            || !Rosters.isUsable(application.getPlace()) || application.getSerializedSize() > APPLICATION_BYTES_MAX
            || application.getPortsCount() > PORTS_MAX || !application.getPortsList().stream().allMatch(Rosters::isPort)) {
            throw new RosterRefusal("the request has an unusable id, name, address or list of CAs");
        }
        // Nobody calls an endpoint without a server, so it has no port.
        return RosterEntry.newBuilder().setName(application.getName()).setRole(role).addAuthorities(caller.authority())
            .setPlace(Rosters.place(application.getPlace().getHost(), role == Role.ENDPOINT ? 0 : application.getPlace().getPort()))
            .addAllServerAuthorities(role == Role.NODE ? application.getServerAuthoritiesList() : List.of()).build();
    }

    private static void requireRoom(final Roster roster, final RosterEntry entry) throws RosterRefusal {
        if (roster.getMembersCount() >= MEMBERS_MAX || roster.getSerializedSize() > ROSTER_BYTES_MAX) {
            throw new RosterRefusal("the roster is full, with " + roster.getMembersCount() + " members. Remove those that no longer exist");
        }
        for (final RosterEntry other : roster.getMembersMap().values()) {
            final boolean hasSameName = other.getName().equals(entry.getName());
            if ((hasSameName || Rosters.isInRing(entry) && other.getPlace().equals(entry.getPlace()))
                && !other.getAuthoritiesList().contains(entry.getAuthorities(0))) {
                throw new RosterRefusal("the cluster has a member " + other.getName() + " at " + other.getPlace().getHost() + " already. If"
                    + " the new machine replaces it, run 'carillon remove " + other.getName() + "' and then 'carillon token' on another"
                    + " node. Otherwise choose another " + (hasSameName ? "--name" : "--address"));
            }
        }
    }

    private void callBack(final Application application) throws RosterRefusal {
        for (final int port : application.getPortsList()) {
            final Place place = Rosters.place(application.getPlace().getHost(), port);
            try {
                member.network().probe(place);
            } catch (final IOException e) {
                throw new RosterRefusal("the cluster cannot reach the new machine at " + Rosters.text(place) + ": " + e.getMessage()
                    + ". Open that port to all nodes, or name the right --address. The token is still valid");
            }
        }
    }

    /** All sponsors ask the witnesses in the same order, so the first witness decides a race, and the loser leaves no claim. */
    private void claim(final String tokenId, final TokenRecord token, final String claimant, final Set<String> absent) throws IOException {
        final Set<String> silent = new HashSet<>(absent);
        for (final String witness : token.getWitnessesList()) {
            try {
                if (witness.equals(member.store().read().getId())) {
                    member.store().updateRoster(roster -> TokenClaims.with(roster, tokenId, claimant));
                } else if (!absent.contains(witness)) {
                    gossip.with(witness, Request.newBuilder().setClaimedToken(tokenId).setClaimant(claimant));
                }
            } catch (final IOException e) {
                if (e instanceof RosterRefusal refusal && refusal.verdict() == Reply.Verdict.REFUSED) {
                    throw refusal;
                }
                silent.add(witness);
            }
        }
        requireMajority(token, silent);
    }

    private void requireMajority(final TokenRecord token, final Set<String> absent) throws IOException {
        final List<String> silent = token.getWitnessesList().stream().filter(absent::contains).toList();
        if (2 * silent.size() >= token.getWitnessesCount()) {
            throw new IOException("the node cannot tell whether this token has been used, since these members do not answer: "
                + String.join(", ", Rosters.names(member.store().roster(), silent)) + "." + TokenClaims.NEW_TOKEN);
        }
    }

    /** The token is checked once more under the lock: no member may enter behind this node's first step of a rotation. */
    private void enter(final String tokenId, final String id, final RosterEntry entry) throws IOException {
        member.store().update(own -> {
            final Roster roster = TokenClaims.with(own.getRoster(), tokenId, id);
            requireRoom(roster, entry);
            final RosterEntry admitted = entry.toBuilder().setStage(RosterMember.entryOf(own).getStage())
                .setKnownRemovals(Rosters.removals(roster)).setEndorsement(Endorsement.newBuilder().setSponsor(own.getId())
                    .setSignature(member.signatures().sign(own.getAuthorities(0), Gossip.endorsed(id, entry)))).build();
            return roster.containsMembers(id) ? own : own.toBuilder().setRoster(roster.toBuilder().putMembers(id, admitted)).build();
        });
    }
}
