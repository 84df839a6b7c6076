// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.simulator;

import io.carillon.group.message.Configuration;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Empty machines with {@code carillon.expect} start in any order, while links break, processes die and disks are emptied. Later all but one
 * of them lose their disks, and a further empty machine makes up the count. No group may begin while a disk has another one, and a group
 * must begin without an operator once all machines are connected.
 */
final class FoundingFaults {
    private static final long MS = 1_000_000L;

    private final OldStateRun run;
    private final List<Machine> members;
    private final Machine spare;
    private final Xoshiro256 random;
    /** The group of each disk that has had one. */
    private final IdentityHashMap<MachineDisk, UUID> groups = new IdentityHashMap<>();

    FoundingFaults(final OldStateRun run, final Machine spare, final Xoshiro256 random) {
        this.run = run;
        this.spare = spare;
        this.random = random;
        members = run.members();
    }

    void run() {
        members.forEach(member -> member.expected = members.size());
        spare.expected = members.size();
        for (int step = random.below(40); step > 0; step--) {
            disturb();
        }
        reconnect();
        pass(OldStateRun.WAIT_NS);
        run.awaitReunion();
        loseAllButOne();
    }

    private void disturb() {
        final Machine machine = members.get(random.below(members.size()));
        switch (random.below(6)) {
            case 0 -> machine.stop();
            case 1 -> run.links().move(machine, random.below(2));
            case 2 -> run.links().lag(machine, random.chance(0.5) ? 0 : random.spread(MS, 1500 * MS));
            case 3 -> {
                // Once a founder has its view, the loss of its disk needs an operator.
                if (groups.isEmpty()) {
                    run.replaceDisk(machine, run.newDisk(), false);
                }
            }
            default -> reconnect();
        }
        final long forNs = random.spread(MS, 2000 * MS);
        if (random.chance(0.5)) {
            pass(forNs);
        } else {
            // The next fault comes in the middle of a change of ring.
            run.until(forNs, () -> judge() || machine.isRunning() && machine.core.state().equals("COMMIT"));
            pass(random.spread(MS / 10, 40 * MS));
        }
    }

    private void reconnect() {
        for (final Machine member : members) {
            run.links().move(member, 0);
            run.links().lag(member, 0);
            if (!member.isRunning()) {
                member.start(false);
            }
        }
    }

    private void loseAllButOne() {
        final Machine survivor = members.get(random.below(members.size()));
        if (random.chance(0.5)) {
            survivor.stop();
        } else {
            run.links().move(survivor, 1);
        }
        members.stream().filter(member -> member != survivor).forEach(member -> run.replaceDisk(member, run.newDisk(), false));
        members.stream().filter(member -> member != survivor).forEach(member -> member.start(false));
        spare.start(false);
        pass(OldStateRun.WAIT_NS);
        reconnect();
        pass(OldStateRun.WAIT_NS);
    }

    private void pass(final long forNs) {
        run.until(forNs, this::judge);
    }

    /** Throws if two groups exist; false, so that the time goes on. */
    private boolean judge() {
        for (final Machine machine : Stream.concat(members.stream(), Stream.of(spare)).toList()) {
            final Configuration latest = machine.isRunning() ? machine.core.latestConfiguration() : null;
            if (latest != null) {
                groups.put(machine.disk, latest.group());
                OldStateRun.require(groups.values().stream().allMatch(latest.group()::equals), "no second group begins");
            }
        }
        return false;
    }
}
