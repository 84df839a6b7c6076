// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.simulator;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What people do to the machines of an {@link OldStateRun}. Each method is an episode that lets time pass. */
final class OldStateFaults {
    private static final long MS = 1_000_000L;
    private static final long SECOND = 1_000 * MS;

    private final OldStateRun run;
    private final Xoshiro256 random;
    private final Map<Machine, MachineDisk> images = new HashMap<>();
    /** Its state matters most, so it is the likeliest victim. */
    private Machine lastStopped;
    private final List<Machine> usualOrder;
    OldStateFaults(final OldStateRun run, final Xoshiro256 random) {
        this.run = run;
        this.random = random;
        usualOrder = shuffled();
    }

    private List<Machine> shuffled() {
        final List<Machine> left = new ArrayList<>(run.members());
        final List<Machine> order = new ArrayList<>();
        while (!left.isEmpty()) {
            order.add(left.remove(random.below(left.size())));
        }
        return order;
    }

    /** Takes an image of each member: while all run, while each is stopped in turn, or after all were stopped. */
    void takeImages() {
        final int how = random.below(3);
        for (final Machine machine : usualOrder) {
            if (how > 0) {
                leave(machine);
            }
            images.put(machine, machine.disk.copy());
            if (how == 1) {
                machine.start(false);
                run.awaitReunion();
            }
        }
        run.members().stream().filter(machine -> !machine.isRunning()).forEach(machine -> machine.start(false));
        run.awaitReunion();
        run.pass(random.spread(100 * MS, 5 * SECOND));
    }

    private void leave(final Machine machine) {
        machine.leave();
        run.pass(1_500 * MS);
    }

    /** All members stop: in order, one after the other, or at once. One of them may lag before that. */
    private void stopAll() {
        final int how = random.below(4);
        final List<Machine> order = random.chance(0.6) ? usualOrder : shuffled();
        lastStopped = order.getLast();
        if (how == 3) {
            run.links().lag(order.getFirst(), 400 * MS);
            run.pass(SECOND);
        }
        for (final Machine machine : order) {
            if (how == 0) {
                leave(machine);
            }
            machine.stop();
            if (how == 1) {
                run.pass(random.spread(10 * MS, 2 * SECOND));
            }
        }
        run.links().lag(order.getFirst(), 0);
    }

    private void restore(final Machine machine) {
        run.note(machine, "is restored from its image");
        run.replaceDisk(machine, images.get(machine).copy(), true);
    }

    private void empty(final Machine machine) {
        run.note(machine, "is emptied");
        run.replaceDisk(machine, run.newDisk(), false);
    }

    /** A total outage, after which one member is an old copy or empty. All are back before the wait ends, so none may be passed over. */
    void shortOutage() {
        stopAll();
        final Machine victim = random.chance(0.6) ? lastStopped : shuffled().getFirst();
        if (random.chance(0.7)) {
            restore(victim);
        } else {
            empty(victim);
        }
        for (final Machine machine : shuffled()) {
            machine.start(false);
            run.pass(random.between(0, OldStateRun.WAIT_NS / 2 / run.members().size()));
        }
    }

    /** A total outage, after which any member may be an old copy, empty, or without proof. The members return slowly, and may restart. */
    void longOutage() {
        stopAll();
        final boolean losesPower = random.chance(0.2);
        final List<Machine> victims = shuffled();
        if (random.chance(0.7)) {
            victims.remove(lastStopped);
            victims.addFirst(lastStopped);
        }
        for (final Machine machine : victims) {
            if (machine == victims.getFirst() ? random.chance(0.8) : random.chance(0.1)) {
                restore(machine);
            } else if (random.chance(0.1)) {
                empty(machine);
            }
            if (losesPower || random.chance(0.05)) {
                run.losePower(machine, random.below(4));
            } else if (random.chance(0.5)) {
                run.loseRedo(machine, random.below(30));
            }
        }
        for (final Machine machine : random.chance(0.7) ? victims : shuffled()) {
            run.links().move(machine, random.chance(0.15) ? 1 : 0);
            machine.start(false);
            run.pass(random.chance(0.3) ? random.spread(MS, SECOND) : OldStateRun.WAIT_NS + random.spread(SECOND, 4 * SECOND));
            while (random.chance(0.15)) {
                machine.stop();
                machine.start(false);
                run.pass(random.spread(100 * MS, 2 * OldStateRun.WAIT_NS));
            }
            if (random.chance(0.05)) {
                run.force(machine);
            }
        }
        run.members().forEach(machine -> run.links().move(machine, 0));
    }

    /** While the others run, one member of three or more returns as an old copy or empty, or a clone or a stranger appears. */
    void disturbHealthyGroup() {
        run.pass(SECOND); // until all know that the last promotion is stable
        final List<Machine> order = shuffled();
        final Machine victim = order.getFirst();
        final int how = order.size() < 3 ? 2 + random.below(2) : random.below(4);
        run.requireUndisturbed(how < 2 ? order.subList(1, order.size()) : order, () -> {
            switch (how) {
                case 0 -> restore(victim);
                case 1 -> empty(victim);
                case 2 -> run.startClone(random.chance(0.5) ? images.get(victim).copy() : victim.disk.copy());
                default -> run.meetStranger(random.chance(0.5));
            }
            if (how < 2) {
                run.pass(random.spread(MS, 2 * SECOND));
                victim.start(false);
            }
            run.pass(2 * OldStateRun.WAIT_NS);
        });
    }
}
