// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.group.MemberId;
import io.carillon.group.RingMember;
import io.carillon.group.RingView;
import io.carillon.wsrep.NodeState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Members ask for the writer address at their own pace, hear of the order late, and hang, while drains move the assignment back and forth.
 * The production rule and lease must never give the address two holders, and must give it one when all is calm.
 */
@Tag("simulation")
class AddressSeedsTest {
    private static final long MS = 1_000_000L;
    private static final int SEEDS = 300;
    private static final int TROUBLE_MS = 20_000;
    private static final int CALM_MS = 6000;
    private static final AddressPlan PLAN = AddressPlan.of("three addresses", 2);
    private static final List<MemberId> IDS = List.of(new MemberId(0, 1), new MemberId(0, 2), new MemberId(0, 3));

    private record Drain(MemberId member, boolean on) {
    }

    /** One member: its sidecar, which follows the order, and its lease, for which one question at a time is open. */
    private static final class Holder {
        final MemberId id;
        final GroupState state = group();
        final AddressLease lease = new AddressLease();
        int followed;
        AddressRule.Assignment known;
        long sinceMs;
        long askedMs;
        long arrivedMs = -1;
        int barrier;
        long assignedMs = Long.MIN_VALUE;
        long dueMs;

        Holder(final MemberId id) {
            this.id = id;
        }

        void follow(final List<Drain> order, final int upTo, final long nowMs) {
            for (; followed < upTo; followed++) {
                state.drain(order.get(followed).member, order.get(followed).on);
            }
            final AddressRule.Assignment now = state.addresses().isEmpty() ? null : state.addresses().getFirst();
            if (!Objects.equals(now, known)) {
                known = now;
                sinceMs = nowMs;
            }
        }

        /** The question arrives, then its barrier ends, then its answer arrives. */
        void step(final List<Drain> order, final long nowMs, final boolean provesMajority) {
            if (arrivedMs < 0) {
                arrivedMs = nowMs;
                barrier = provesMajority ? order.size() : followed;
            } else if (assignedMs == Long.MIN_VALUE) {
                follow(order, barrier, nowMs);
                assignedMs = known != null && known.holder().equals(id) ? Math.max(arrivedMs - sinceMs, 0) : -1;
            } else {
                lease.answered(askedMs * MS, assignedMs < 0 ? AddressLease.NOT_ASSIGNED : assignedMs * MS, nowMs * MS);
                askedMs = nowMs;
                arrivedMs = -1;
                assignedMs = Long.MIN_VALUE;
            }
        }
    }

    private static GroupState group() {
        final GroupState state = new GroupState(null);
        state.view(new RingView(new UUID(7, 7), 1, 1, 1, 1, true, "", IDS.stream().map(id -> new RingMember(id, "n" + id.lsb(), 1,
            new MemberInfo(new UUID(1, id.lsb()), "n" + id.lsb(), "", NodeState.SYNCED, 0, 0, 0, 0, 0, ServerFacts.UNKNOWN,
                RoutingFacts.UNKNOWN.with(PLAN), "").encode())).toList()));
        return state;
    }

    /** The most holders at one time. */
    private static long mostHolders(final long seed, final boolean provesMajority) {
        final Random random = new Random(seed);
        final List<Holder> holders = IDS.stream().map(Holder::new).toList();
        final List<Drain> order = new ArrayList<>();
        long most = 0;
        long now = 0;
        for (long nowMs = 0; nowMs < TROUBLE_MS + CALM_MS; nowMs += 5) {
            final boolean isCalm = nowMs >= TROUBLE_MS;
            if (!isCalm && random.nextInt(40) == 0) {
                order.add(new Drain(IDS.get(random.nextInt(IDS.size())), random.nextBoolean()));
            } else if (nowMs == TROUBLE_MS) {
                IDS.forEach(id -> order.add(new Drain(id, false)));
            }
            now = 0;
            for (final Holder holder : holders) {
                if (nowMs >= holder.dueMs) {
                    holder.step(order, nowMs, provesMajority);
                    holder.follow(order, isCalm || random.nextInt(8) == 0 ? order.size() : 0, nowMs);
                    holder.dueMs = nowMs + random.nextInt(!isCalm && random.nextInt(20) == 0 ? 1500 : 40);
                }
                now += holder.lease.isValid(nowMs * MS) ? 1 : 0;
            }
            most = Math.max(most, now);
        }
        assertEquals(1, now, "holders in the end, with seed " + seed);
        return most;
    }

    @Test
    void writerAddressNeverHasTwoHolders() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            assertEquals(1, mostHolders(seed, true), "seed " + seed);
        }
    }

    @Test
    void seedsNoticeAnswersThatProveNoMajority() {
        assertTrue(LongStream.rangeClosed(1, SEEDS).anyMatch(seed -> mostHolders(seed, false) > 1));
    }

    @Test
    void readerAddressesAreSpreadAndFallBackToTheWriter() {
        final GroupState state = group();
        final List<MemberId> before = holders(state);
        assertEquals(Set.copyOf(IDS), Set.copyOf(before));
        state.drain(before.get(1), true);
        assertEquals(List.of(before.get(0), before.get(2), before.get(2)), holders(state));
        state.addresses(before.get(2), AddressPlan.of("other addresses", 2));
        assertEquals(Collections.nCopies(3, before.get(0)), holders(state));
        state.addresses(before.get(2), PLAN);
        state.drain(before.get(1), false);
        assertEquals(before, holders(state));
    }

    private static List<MemberId> holders(final GroupState state) {
        return state.addresses().stream().map(AddressRule.Assignment::holder).toList();
    }
}
