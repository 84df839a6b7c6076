// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Passes on what the guards of MariaDB servers tell each other, such as their global time zones. The sidecar does not interpret that.
 *
 * <p><b>Threading:</b> the engine's thread.
 */
final class GuardFacts {
    private static final byte KIND = 9;
    private static final int LENGTH_MAX = 4096;
    private static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(1);
    /** A server that has ended or stands still says nothing. It applies nothing either, so its settings do not count. */
    private static final long VALID_NS = TimeUnit.SECONDS.toNanos(10);

    private record Heard(String facts, long atNs) {
    }

    private final Map<String, Heard> heard = new TreeMap<>();
    private String sent = "";
    private Set<String> sentTo = Set.of();
    private long sentAtNs;

    /** Gives the server's facts to {@code broadcast} if they are due, and returns those of the other {@code members}. */
    String exchange(final String own, final Set<String> members, final long nowNs, final Consumer<byte[]> broadcast) {
        if (!own.equals(sent) || !members.equals(sentTo) || nowNs - sentAtNs >= REPEAT_NS) {
            sent = own;
            sentTo = members;
            sentAtNs = nowNs;
            broadcast.accept(((char) KIND + own).getBytes(StandardCharsets.US_ASCII));
        }
        heard.entrySet().removeIf(member -> !members.contains(member.getKey()) || nowNs - member.getValue().atNs > VALID_NS);
        return heard.values().stream().map(each -> each.facts + '\n').collect(Collectors.joining());
    }

    void onPayload(final String member, final byte[] payload, final long nowNs) {
        if (payload.length > 1 && payload.length <= LENGTH_MAX && payload[0] == KIND) {
            heard.values().removeIf(each -> nowNs - each.atNs > VALID_NS);
            heard.put(member, new Heard(new String(payload, 1, payload.length - 1, StandardCharsets.US_ASCII), nowNs));
        }
    }
}
