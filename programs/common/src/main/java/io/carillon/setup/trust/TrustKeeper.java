// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.trust;

import io.carillon.setup.roster.Gossip;
import io.carillon.setup.roster.RosterMember;
import io.carillon.setup.roster.RosterMessages.MemberRecord;
import io.carillon.setup.roster.RosterMessages.Place;
import io.carillon.setup.roster.RosterMessages.Reply;
import io.carillon.setup.roster.RosterMessages.Roster;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import io.carillon.setup.roster.RosterRefusal;
import io.carillon.setup.roster.Rosters;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a member's record current while a service runs: it renews the certificate, and exchanges rosters with the other members.
 *
 * <p><b>Threading:</b> any thread; it works on threads of its own.
 */
public final class TrustKeeper implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TrustKeeper.class);
    private static final long TICK_MS = 500;
    /** A member is called this often if it has this member's roster, and if it has not answered. */
    private static final long QUIET_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(2);

    private final TrustDirectory directory;
    private final RosterMember member;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(
        Thread.ofPlatform().name("carillon-roster").daemon().factory());
    private final Map<Place, LastCall> lastCalls = new ConcurrentHashMap<>();
    private final Set<Place> beingCalled = ConcurrentHashMap.newKeySet();
    private volatile List<Place> configured = List.of();
    private volatile String trouble = "";
    /** That a callee with unknown keys says that this member was removed; empty once a member has answered. */
    private volatile String rumour = "";
    private Roster logged;

    /** {@code roster} is what the callee was left with, or what it has failed to take. */
    private record LastCall(Roster roster, long nextNs) {
    }

    /** Throws if the directory is not that of a member. A certificate that has expired meanwhile is renewed before this returns. */
    public TrustKeeper(final TrustDirectory directory) throws IOException {
        this.directory = directory;
        member = directory.member();
        logged = directory.readMember().getRoster();
        directory.repair();
        tick(() -> false);
    }

    /** Calls other members only while {@code isInCharge}: an endpoint leaves that to the sidecar beside it. */
    public void start(final BooleanSupplier isInCharge) {
        timer.scheduleWithFixedDelay(() -> tick(isInCharge), 0, TICK_MS, TimeUnit.MILLISECONDS);
    }

    /** Also calls at these places, so that members find each other after all their addresses have changed. */
    public void alsoCall(final List<Place> places) {
        configured = places;
    }

    /** Why the record cannot be kept current; empty if it can. */
    public String trouble() {
        return trouble;
    }

    private void tick(final BooleanSupplier isInCharge) {
        try {
            final MemberRecord own = member.advance();
            logChanges(own.getRoster());
            final Place self = RosterMember.entryOf(own).getPlace();
            report(rumour);
            if (isInCharge.getAsBoolean()) {
                places(own.getRoster()).filter(place -> !place.equals(self) && isDue(place, own.getRoster())).filter(beingCalled::add)
                    .forEach(place -> Thread.ofVirtual().name("roster-exchange").start(() -> exchange(place, own.getRoster())));
            }
        } catch (final IOException | RuntimeException e) {
            report(String.valueOf(e.getMessage()));
        }
    }

    private void report(final String latest) {
        if (!latest.isEmpty() && !latest.equals(trouble)) {
            LOG.warn("This member cannot keep its certificates current: {}", latest);
        }
        trouble = latest;
    }

    private Stream<Place> places(final Roster roster) {
        final List<Place> removed = roster.getRemovedMap().values().stream().map(RosterEntry::getPlace).toList();
        return Stream.concat(Rosters.entries(roster, Rosters::isInRing).stream().map(RosterEntry::getPlace),
            configured.stream().filter(place -> roster.getAwaitedCount() == 0 && !removed.contains(place))).distinct();
    }

    private boolean isDue(final Place place, final Roster roster) {
        final LastCall last = lastCalls.get(place);
        return last == null || System.nanoTime() - last.nextNs >= 0 || !last.roster.equals(roster);
    }

    private void exchange(final Place place, final Roster before) {
        try {
            lastCalls.put(place, new LastCall(new Gossip(member).at(place), System.nanoTime() + QUIET_NS));
            rumour = "";
        } catch (final IOException e) {
            if (rumour.isEmpty() && e instanceof RosterRefusal refusal && refusal.verdict() == Reply.Verdict.REMOVED) {
                rumour = String.valueOf(e.getMessage());
            }
            LOG.debug("no exchange of rosters with {}: {}", Rosters.text(place), e.getMessage());
            lastCalls.put(place, new LastCall(before, System.nanoTime() + RETRY_NS));
        } finally {
            beingCalled.remove(place);
        }
    }

    private void logChanges(final Roster roster) {
        roster.getMembersMap().forEach((id, entry) -> {
            if (!logged.containsMembers(id)) {
                LOG.info("The roster has the new {} {} at {}", Rosters.text(entry.getRole()), entry.getName(), entry.getPlace().getHost());
            }
        });
        Rosters.names(logged, roster.getRemovedMap().keySet()).forEach(name -> LOG.info("{} is removed from the roster", name));
        if (roster.getRotations() != logged.getRotations()) {
            LOG.info("All members replace their keys; this member keeps its own in {}", directory.path());
        }
        logged = roster;
    }

    @Override
    public void close() {
        timer.shutdown();
    }
}
