// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.locks;

import static io.carillon.replicator.locks.LockQueues.NO_PLACE;
import static io.carillon.wsrep.ReplicationEngine.NO_HOLDER;

import io.carillon.group.MemberId;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.message.Control.Lock.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * One member's named locks. Its server lets one client at a time ask for a name. The member then takes a place in the name's queue, and
 * keeps the first place after the client's release until another member asks. So a name that stays on one node costs no message.
 *
 * <p><b>Threading:</b> the engine's thread.
 */
public final class NamedLocks {
    /** The member keeps so many names that nobody uses. */
    static final int IDLE_MAX = 1024;
    private static final long NO_CALL = 0;

    /** What the locks need of their node. No method may call back. */
    public interface Side {
        void send(Control.Lock message);

        /** The caller has the lock, or has found it free. */
        void granted(long call);

        /** A client of another member has the lock. */
        void busy(long call);

        /** The group cannot say who has the lock. */
        void failed(long call);
    }

    private static final class Wish {
        long number;
        long place = NO_PLACE;
        /** The connection that has the lock or waits for it. */
        long holder = NO_HOLDER;
        boolean isHeld;
        long call = NO_CALL;
        boolean waits;
        final List<Long> looks = new ArrayList<>();
        /** The member whose client has the lock, if that has said so since this place was taken. */
        MemberId busyMember = MemberId.NONE;
        /** The members up to this place have heard that a client has the lock. */
        long toldPlace;
    }

    private final Side side;
    private final LockQueues queues = new LockQueues();
    private final Map<Long, Wish> wishes = new HashMap<>();
    /** The oldest comes first. */
    private final LinkedHashSet<Long> idle = new LinkedHashSet<>();
    private MemberId self = MemberId.NONE;
    private long viewIndex;
    private boolean hasRestated;
    private long lastNumber;

    public NamedLocks(final Side side) {
        this.side = side;
    }

    /** See {@link io.carillon.wsrep.ReplicationEngine#lock}. */
    public void lock(final long call, final long name, final long holder, final boolean waits) {
        if (!queues.follows()) {
            side.failed(call);
            return;
        }
        if (holder != NO_HOLDER && wishes.containsKey(name) && wishes.get(name).holder != holder) {
            unlock(name, wishes.get(name).holder); // the server has let the next client in before the former one could say so
        }
        final Wish wish = wishes.computeIfAbsent(name, this::want);
        idle.remove(name);
        if (holder == NO_HOLDER) {
            wish.looks.add(call);
        } else {
            wish.holder = holder;
            wish.call = call;
            wish.waits = waits;
        }
        settle(name);
    }

    private Wish want(final long name) {
        final Wish wish = new Wish();
        askForPlace(name, wish);
        return wish;
    }

    private void askForPlace(final long name, final Wish wish) {
        if (wish.place == NO_PLACE) {
            wish.number = ++lastNumber;
            side.send(new Control.Lock(Step.WANT, name, wish.number));
        }
    }

    public void unlock(final long name, final long holder) {
        final Wish wish = wishes.get(name);
        if (wish != null && wish.holder == holder) {
            wish.holder = NO_HOLDER;
            wish.isHeld = false;
            wish.call = NO_CALL;
            settle(name);
        }
    }

    public boolean isAnyHeld() {
        return wishes.values().stream().anyMatch(wish -> wish.isHeld);
    }

    /** The server's clients are gone, and nobody waits for an answer. */
    public void unlockAll() {
        for (final Map.Entry<Long, Wish> each : List.copyOf(wishes.entrySet())) {
            each.getValue().looks.clear();
            unlock(each.getKey(), each.getValue().holder);
        }
    }

    /** This member, whose id is {@code own}, is in the view at {@code index}. Only {@code members} can have locks there. */
    public void view(final long index, final MemberId own, final Set<MemberId> members) {
        self = own;
        viewIndex = index;
        hasRestated = false;
        queues.view(index, members);
        if (!wishes.isEmpty()) {
            restate();
            wishes.forEach(this::askForPlace); // the former ring may not have taken the question
            settleAll();
        }
    }

    /** The others may go on without this member, and give its names away. Tells whether a client had one. */
    public boolean interrupted() {
        final boolean wasHeld = isAnyHeld();
        for (final Wish wish : wishes.values()) {
            wish.looks.forEach(side::failed);
            if (wish.call != NO_CALL) {
                side.failed(wish.call);
            }
        }
        wishes.clear();
        idle.clear();
        queues.forget();
        return wasHeld;
    }

    /** Once a view, and only if somebody uses named locks in it. That also ends the places of this member's former process. */
    private void restate() {
        hasRestated = true;
        wishes.keySet().removeAll(idle);
        idle.clear();
        wishes.forEach((name, wish) -> {
            wish.busyMember = MemberId.NONE;
            wish.toldPlace = 0;
            if (wish.place != NO_PLACE) {
                side.send(new Control.Lock(Step.PLACE, name, wish.place));
            }
        });
        side.send(new Control.Lock(Step.RESTATED, 0, viewIndex));
    }

    public void ordered(final long index, final MemberId from, final Control.Lock message) {
        if (!queues.follows()) {
            return;
        }
        if (!hasRestated) {
            restate();
        }
        queues.ordered(index, from, message);
        final Wish wish = wishes.get(message.name());
        final boolean isOwn = from.equals(self);
        switch (message.step()) {
            case WANT, PLACE -> {
                if (isOwn && wish == null) {
                    side.send(new Control.Lock(Step.LEAVE, message.name(), 0)); // it may be from before an interruption
                } else if (isOwn && wish != null && message.step() == Step.WANT && message.number() == wish.number) {
                    wish.place = index;
                }
            }
            case BUSY -> {
                if (!isOwn && wish != null && wish.place != NO_PLACE) {
                    wish.busyMember = from;
                }
            }
            case LEAVE -> {
                if (wish != null && from.equals(wish.busyMember)) {
                    wish.busyMember = MemberId.NONE;
                }
            }
            case RESTATED -> settleAll();
        }
        settle(message.name());
    }

    private void settleAll() {
        List.copyOf(wishes.keySet()).forEach(this::settle);
    }

    private void settle(final long name) {
        final Wish wish = wishes.get(name);
        if (wish == null) {
            return;
        }
        final boolean isFirst = queues.isFirst(name, wish.place);
        answer(wish, isFirst);
        final boolean isWanted = queues.last(name) > wish.place;
        if (wish.isHeld && isWanted && queues.last(name) > wish.toldPlace) {
            wish.toldPlace = queues.last(name);
            side.send(new Control.Lock(Step.BUSY, name, 0));
        } else if (wish.holder == NO_HOLDER && wish.looks.isEmpty()) {
            if (isFirst && !isWanted) {
                idle.add(name);
            } else {
                leave(name);
            }
        }
        if (idle.size() > IDLE_MAX) {
            leave(idle.getFirst());
        }
    }

    private void answer(final Wish wish, final boolean isFirst) {
        final boolean isBusy = !wish.busyMember.equals(MemberId.NONE);
        if (wish.call != NO_CALL && (isFirst || isBusy && !wish.waits)) {
            wish.isHeld = isFirst;
            answer(wish.call, isFirst);
            wish.call = NO_CALL;
        }
        if (isFirst || isBusy) {
            wish.looks.forEach(call -> answer(call, isFirst));
            wish.looks.clear();
        }
    }

    private void answer(final long call, final boolean isGranted) {
        if (isGranted) {
            side.granted(call);
        } else {
            side.busy(call);
        }
    }

    private void leave(final long name) {
        wishes.remove(name);
        idle.remove(name);
        side.send(new Control.Lock(Step.LEAVE, name, 0));
    }
}
