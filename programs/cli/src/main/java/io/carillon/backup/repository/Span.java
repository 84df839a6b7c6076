// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.repository;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Every seqno and every time within these bounds can be restored. The times are 0 while the archive has no mark. */
public record Span(long fromSeqno, long toSeqno, long fromMs, long toMs) {
    /** A mark that covers all commits of a base follows within this time. */
    private static final long MARK_DELAY_MS = 2000;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
        .withZone(ZoneOffset.UTC);

    static Span of(final BaseManifest first, final Chain chain) {
        return new Span(first.facts().consistentSeqno(), chain.lastSeqno(), Math.min(first.finishedMs() + MARK_DELAY_MS, chain.timeMs()),
            chain.timeMs());
    }

    /** A time as {@code --until} takes it. */
    public static String time(final long timeMs) {
        return TIME.format(Instant.ofEpochMilli(timeMs));
    }

    @Override
    public String toString() {
        final String seqnos = "seqno " + fromSeqno + " to " + toSeqno;
        return toMs == 0 ? seqnos : time(fromMs) + " to " + time(toMs) + " (" + seqnos + ")";
    }
}
