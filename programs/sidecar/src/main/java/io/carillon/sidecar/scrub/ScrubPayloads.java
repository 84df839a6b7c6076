// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.scrub;

import io.carillon.wsrep.Suspect;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** What the members tell each other for the scrub (docs/internals/formats.md, "Reports between sidecars"). */
final class ScrubPayloads {
    static final byte BEAT = 6;
    static final byte SUSPECT = 7;
    static final byte RECORD = 8;

    /**
     * What a member says each second.
     *
     * @param isFit whether its server may be compared now.
     * @param works whether it has a worker that does not pause.
     * @param revision of its {@link ScrubRecord}.
     */
    record Beat(boolean isOn, boolean isFit, boolean works, long revision) {
    }

    private ScrubPayloads() {
    }

    static byte[] encode(final Beat beat) {
        return ByteBuffer.allocate(2 + Long.BYTES).order(ByteOrder.LITTLE_ENDIAN).put(BEAT)
            .put((byte) ((beat.isOn ? 1 : 0) | (beat.isFit ? 2 : 0) | (beat.works ? 4 : 0))).putLong(beat.revision).array();
    }

    static Optional<Beat> beat(final byte[] payload) {
        return payload.length < 2 + Long.BYTES || payload[0] != BEAT ? Optional.empty() : Optional.of(new Beat((payload[1] & 1) != 0,
            (payload[1] & 2) != 0, (payload[1] & 4) != 0, ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN).getLong(2)));
    }

    static byte[] encode(final List<Suspect> suspects) {
        return withText(SUSPECT, suspects.stream().map(each -> each.database() + '\0' + each.table() + '\0' + (each.withRows() ? 1 : 0))
            .collect(Collectors.joining("\0")));
    }

    static List<Suspect> suspects(final byte[] payload) {
        final String[] fields = payload[0] == SUSPECT ? text(payload).split("\0") : new String[0];
        return IntStream.range(0, fields.length / 3)
            .mapToObj(i -> Suspect.of(fields[3 * i], fields[3 * i + 1], fields[3 * i + 2].equals("1"))).toList();
    }

    static byte[] encode(final ScrubRecord record) {
        return withText(RECORD, ScrubJson.write(record));
    }

    static Optional<ScrubRecord> record(final byte[] payload) throws IOException {
        return payload[0] == RECORD ? Optional.of(ScrubJson.read(text(payload), ScrubRecord.class)) : Optional.empty();
    }

    private static byte[] withText(final byte kind, final String text) {
        return ((char) kind + text).getBytes(StandardCharsets.UTF_8);
    }

    private static String text(final byte[] payload) {
        return new String(payload, 1, payload.length - 1, StandardCharsets.UTF_8);
    }
}
