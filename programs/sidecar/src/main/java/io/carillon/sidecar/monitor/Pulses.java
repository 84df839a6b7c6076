// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the other members say each second without being asked: the last point of their curves, and whether their server is locked. A member
 * that was killed cannot be asked for its curves, and a scrape asks nobody. A pulse is no JSON, which an unwatched sidecar never loads.
 *
 * <p><b>Threading:</b> the monitor's thread.
 */
final class Pulses {
    /** {@link PeerReports} has the other kinds of payloads. */
    private static final byte PULSE = 4;
    private static final int NAME_OFFSET = 2 + 8 * Long.BYTES;
    private static final long KEPT_NS = TimeUnit.SECONDS.toNanos(Curves.POINTS_MAX);
    private static final long FRESH_NS = TimeUnit.SECONDS.toNanos(3);

    private record Pulse(String memberId, long receivedNs, boolean isLocked, Curves.Point point) {
    }

    /** By the members' names, which outlast their ids. No queue is empty. */
    private final Map<String, Deque<Pulse>> pulses = new HashMap<>();

    static byte[] encode(final String node, final boolean isLocked, final Curves.Point point) {
        final byte[] name = node.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(NAME_OFFSET + name.length).order(ByteOrder.LITTLE_ENDIAN).put(PULSE).put((byte) (isLocked ? 1 : 0))
            .putDouble(point.commits()).putDouble(point.ownWriteSets()).putDouble(point.conflicts()).putDouble(point.aborts())
            .putDouble(point.latencyMs()).putLong(point.lag()).putDouble(point.heldShare()).putDouble(point.flowRequests()).put(name)
            .array();
    }

    /** Ignores payloads of other kinds. The point gets this node's time, since nobody knows the clock of a member that is gone. */
    void onPayload(final String memberId, final byte[] payload, final long receivedMs, final long receivedNs) {
        if (payload.length < NAME_OFFSET || payload[0] != PULSE) {
            return;
        }
        final ByteBuffer in = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN).position(1);
        final boolean isLocked = (in.get() & 1) != 0;
        final Curves.Point point = new Curves.Point(receivedMs, in.getDouble(), in.getDouble(), in.getDouble(), in.getDouble(),
            in.getDouble(), in.getLong(), in.getDouble(), in.getDouble());
        final Deque<Pulse> ofMember = pulses.computeIfAbsent(StandardCharsets.UTF_8.decode(in).toString(), name -> new ArrayDeque<>());
        ofMember.addLast(new Pulse(memberId, receivedNs, isLocked, point));
        if (ofMember.size() > Curves.POINTS_MAX) {
            ofMember.removeFirst();
        }
    }

    void forgetOld(final long nowNs) {
        pulses.values().forEach(ofMember -> ofMember.removeIf(pulse -> nowNs - pulse.receivedNs > KEPT_NS));
        pulses.values().removeIf(Deque::isEmpty);
    }

    /** The ids of the members that have just said that their server is locked. */
    Set<String> locked(final long nowNs) {
        return pulses.values().stream().map(Deque::getLast).filter(pulse -> pulse.isLocked && nowNs - pulse.receivedNs < FRESH_NS)
            .map(Pulse::memberId).collect(Collectors.toSet());
    }

    Set<String> names() {
        return Set.copyOf(pulses.keySet());
    }

    /** The points that a member has {@code reported}, after those from before its restart. All times are by that member's clock. */
    List<Curves.Point> curve(final String name, final List<Curves.Point> reported, final long clockOffsetMs) {
        final long firstMs = reported.isEmpty() ? Long.MAX_VALUE : reported.getFirst().timeMs();
        return Stream.concat(pulses.getOrDefault(name, new ArrayDeque<>()).stream().map(pulse -> pulse.point.later(clockOffsetMs))
            .filter(point -> point.timeMs() < firstMs), reported.stream()).toList();
    }
}
