// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.roster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.carillon.setup.roster.RosterMessages.MemberRecord;
import io.carillon.setup.roster.RosterMessages.Role;
import io.carillon.setup.roster.RosterMessages.Roster;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import io.carillon.setup.roster.RosterWorld.Computer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/**
 * One seed: operators make tokens, join, rotate and remove at the same time, while machines crash, commands are killed, and the network is
 * cut. Each task is a thread, and only the one that the seed chooses runs.
 */
final class RosterRun {
    private static final int COMPUTERS_MAX = 14;
    private static final int TASKS_MAX = 5;

    final RosterWorld world;
    int admissions;
    int refusals;
    long rotations;
    int removals;
    private final Random random;
    private final Semaphore scheduler = new Semaphore(0);
    private final List<Semaphore> tasks = new ArrayList<>();
    private final List<JoinToken> tokens = new ArrayList<>();
    private final Map<JoinToken, Integer> uses = new HashMap<>();
    private final Map<JoinToken, Set<String>> users = new HashMap<>();
    private final Map<Computer, JoinToken> unfinished = new LinkedHashMap<>();
    private final Set<Computer> joining = new HashSet<>();
    private final Set<String> banned = new HashSet<>();
    private final Map<Long, Set<ByteString>> keysByRotation = new HashMap<>();
    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private Semaphore running = new Semaphore(0);

    RosterRun(final long seed) {
        world = new RosterWorld(seed);
        random = world.random;
    }

    void run(final int steps) throws IOException {
        search(steps);
        heal();
    }

    void search(final int steps) throws IOException {
        final Computer first = world.found();
        for (int more = random.nextInt(5); more > 0; more--) {
            world.joined(first, Role.NODE);
        }
        final int faultsInThousand = random.nextInt(30);
        world.interleaving = () -> {
            final Semaphore own = running;
            scheduler.release();
            own.acquireUninterruptibly();
            if (random.nextInt(1000) < faultsInThousand) {
                throw new IOException("killed, or lost");
            }
        };
        for (int step = 0; step < steps || !tasks.isEmpty(); step++) {
            if (step < steps && (tasks.isEmpty() || tasks.size() < TASKS_MAX && random.nextInt(6) == 0)) {
                act();
            } else {
                running = any(tasks);
                running.release();
                scheduler.acquireUninterruptibly();
                failure.getNow(null);
            }
            checkSafety();
        }
    }

    private <T> T any(final List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    /** Whatever a machine that is banned anywhere believes of itself, nothing is promised about it. */
    private List<Computer> members() {
        return world.computers.stream().filter(computer -> computer.isMember() && !banned.contains(computer.disk.getId())).toList();
    }

    private List<Computer> nodes() {
        return members().stream().filter(one -> Rosters.isNode(one.disk.getRoster().getMembersOrThrow(one.disk.getId()))).toList();
    }

    private void act() {
        final Computer node = any(nodes());
        final Computer other = any(world.computers);
        final int choice = random.nextInt(100);
        if (choice < 12) {
            start(() -> makeToken(node));
        } else if (choice < 32 && !tokens.isEmpty()) {
            join();
        } else if (choice == 32) {
            start(() -> node.updateRoster(Rosters::rotating));
        } else if (choice == 33 && node.isUp && other != node && node.accepts(other) && isKnownToAll(node)) {
            ban(node, other.disk.getId());
        } else if (choice < 40) {
            other.isUp = random.nextInt(4) > 0;
        } else if (choice < 44 && other != node) {
            world.cuts.add(Set.of(node, other));
        } else if (choice < 47) {
            world.cuts.clear();
            world.computers.forEach(computer -> computer.isUp = true);
        } else if (other.isMember()) {
            start(other::tick);
        }
    }

    /** The real command needs a majority of the ring, which a node that the others do not know cannot have. */
    private boolean isKnownToAll(final Computer node) {
        return members().stream().allMatch(other -> other.accepts(node) && node.accepts(other)
            && other.disk.getRoster().getRemovedMap().keySet().containsAll(banned));
    }

    private void ban(final Computer node, final String id) {
        node.disk = node.disk.toBuilder().setRoster(Rosters.without(node.disk.getRoster(), id)).build();
        banned.add(id);
        removals++;
    }

    private void makeToken(final Computer node) throws IOException {
        final int count = 1 + random.nextInt(2);
        final JoinToken token = node.token(any(List.of(Role.NODE, Role.NODE, Role.ARBITRATOR, Role.ENDPOINT)), count);
        uses.put(token, count);
        users.put(token, new HashSet<>());
        tokens.add(token);
    }

    private void join() {
        final List<Computer> idle = unfinished.keySet().stream().filter(computer -> !joining.contains(computer)).toList();
        if (idle.isEmpty() && world.computers.size() == COMPUTERS_MAX) {
            return;
        }
        final Computer applicant = idle.isEmpty() ? world.add() : any(idle);
        final JoinToken token = unfinished.computeIfAbsent(applicant, absent -> tokens.getLast());
        final List<JoinToken.Contact> contacts = new ArrayList<>(token.contacts());
        Collections.shuffle(contacts, random);
        joining.add(applicant);
        start(() -> {
            try {
                applicant.join(new JoinToken(token.clusterId(), token.role(), token.secret(), contacts));
                users.get(token).add(applicant.disk.getId());
                unfinished.remove(applicant);
                admissions++;
            } catch (final RosterRefusal refused) {
                refusals++;
                if (!applicant.disk.hasRoster()) {
                    applicant.disk = MemberRecord.getDefaultInstance(); // so that each id uses one token
                    unfinished.put(applicant, tokens.getLast());
                }
            } finally {
                joining.remove(applicant);
            }
        });
    }

    private void start(final RosterWorld.Hook work) {
        final Semaphore turn = new Semaphore(0);
        tasks.add(turn);
        Thread.ofVirtual().start(() -> {
            turn.acquireUninterruptibly();
            try {
                work.run();
            } catch (final IOException interrupted) {
                world.nowMs++; // an operator may repeat the command later
            } catch (final RuntimeException | AssertionError e) {
                failure.completeExceptionally(e);
            } finally {
                tasks.remove(turn);
                scheduler.release();
            }
        });
    }

    /** A member that only a banned sponsor knows of has to join again. */
    private boolean isOrphan(final Computer computer) {
        final Roster roster = computer.disk.getRoster();
        for (String id = computer.disk.getId(); roster.containsMembers(id) && !banned.contains(id);) {
            final String known = id;
            if (members().stream().allMatch(other -> other.disk.getRoster().containsMembers(known))) {
                return false;
            }
            id = roster.getMembersOrThrow(id).getEndorsement().getSponsor();
        }
        return true;
    }

    private void checkSafety() {
        users.forEach((token, ids) -> assertTrue(ids.size() <= uses.get(token), "a token has admitted too many"));
        final List<Computer> members = members().stream().filter(member -> !isOrphan(member)).toList();
        for (final Computer one : members) {
            final Roster roster = one.disk.getRoster();
            final long switches = (roster.getMembersOrThrow(one.disk.getId()).getStage() + 1) / Rosters.STEPS;
            keysByRotation.computeIfAbsent(switches, absent -> new HashSet<>()).add(one.shown().authority());
            final Set<ByteString> retired = !Rosters.behindInRotation(roster).isEmpty() ? Set.of()
                : keysByRotation.getOrDefault(roster.getRotations() - 1, Set.of());
            final boolean areBansConfirmed = roster.getRemovedCount() > 0 && Rosters.behindInRemovals(roster).isEmpty();
            for (final Computer other : members) {
                final Roster its = other.disk.getRoster();
                assertTrue(!its.containsMembers(one.disk.getId()) || other.accepts(one), "a rotation has made members refuse each other");
                assertTrue(retired.isEmpty() || !roster.containsMembers(other.disk.getId())
                    || its.getMembersOrDefault(one.disk.getId(), RosterEntry.getDefaultInstance()).getAuthoritiesList().stream()
                        .noneMatch(retired::contains), "a finished rotation has left a former key in force");
                assertTrue(!areBansConfirmed || !roster.containsMembers(other.disk.getId())
                    || roster.getRemovedMap().keySet().stream().noneMatch(its::containsMembers), "a confirmed ban is not in force");
            }
        }
    }

    /** Once all faults have ended, and the joins that nobody has finished are removed, all members agree and no rotation waits. */
    private void heal() throws IOException {
        world.interleaving = () -> { };
        world.cuts.clear();
        world.computers.forEach(Computer::restart);
        world.settle();
        final Computer node = nodes().stream().filter(one -> !isOrphan(one)).findFirst().orElseThrow();
        final List<Computer> members = members().stream().filter(one -> !isOrphan(one)).toList();
        Rosters.ids(node.disk.getRoster(), entry -> true).stream()
            .filter(id -> members.stream().noneMatch(member -> member.disk.getId().equals(id))).forEach(id -> ban(node, id));
        world.settle();
        checkSafety();
        final Roster roster = node.disk.getRoster();
        members.forEach(member -> assertEquals(roster, member.disk.getRoster(), member.name));
        assertEquals(List.of(), Rosters.behindInRotation(roster));
        assertEquals(List.of(), Rosters.behindInRemovals(roster));
        rotations = roster.getRotations();
    }
}
