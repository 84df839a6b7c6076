// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import io.carillon.sidecar.backup.BackupJson;
import io.carillon.sidecar.backup.BackupState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link BackupState} that each member with a place sends each second. So a scrape, which asks nobody, has it on every node.
 *
 * <p><b>Threading:</b> the monitor's thread.
 */
final class BackupPulses {
    private static final Logger LOG = LoggerFactory.getLogger(BackupPulses.class);
    private static final byte KIND = 10;
    private static final long FRESH_NS = TimeUnit.SECONDS.toNanos(5);

    private record Heard(BackupState state, long atNs) {
    }

    private final Map<String, Heard> heard = new HashMap<>();

    static byte[] encode(final BackupState state) {
        final byte[] json = BackupJson.write(state).getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + json.length).put(KIND).put(json).array();
    }

    /** Returns the state that {@code payload} has, unless it is of another kind. */
    Optional<BackupState> onPayload(final String memberId, final byte[] payload, final long nowNs) {
        if (payload.length == 0 || payload[0] != KIND) {
            return Optional.empty();
        }
        try {
            final String json = new String(payload, 1, payload.length - 1, StandardCharsets.UTF_8);
            final BackupState state = BackupJson.read(json, BackupState.class);
            forgetOld(nowNs);
            heard.put(memberId, new Heard(state, nowNs));
            return Optional.of(state);
        } catch (final IOException e) {
            LOG.debug("the backup's state of {} cannot be read, so that member counts as one without a place", memberId, e);
            return Optional.empty();
        }
    }

    /** By the members' ids. */
    Map<String, BackupState> states(final long nowNs) {
        forgetOld(nowNs);
        return heard.entrySet().stream().collect(Collectors.toMap(Map.Entry::getKey, one -> one.getValue().state));
    }

    private void forgetOld(final long nowNs) {
        heard.values().removeIf(one -> nowNs - one.atNs >= FRESH_NS);
    }
}
