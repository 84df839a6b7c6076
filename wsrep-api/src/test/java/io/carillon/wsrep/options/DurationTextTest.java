// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

final class DurationTextTest {
    private static final Pattern SAMPLE = Pattern.compile("DURATION\\(\"(.*)\", (-?\\d+)\\)");

    /** The provider's test reads the same list. */
    @Test
    void readsWhatTheProviderReads() throws IOException {
        final String list = Files.readString(Path.of("../mysql-plugin-bridge/native/test/durations.h"));
        final List<MatchResult> samples = SAMPLE.matcher(list).results().toList();
        assertTrue(samples.size() > 40, "only " + samples.size() + " samples");
        for (final MatchResult sample : samples) {
            final String text = sample.group(1);
            final long ns = Long.parseLong(sample.group(2));
            if (ns < 0) {
                assertThrows(IllegalArgumentException.class, () -> DurationText.nanoseconds(text), text);
            } else {
                assertEquals(ns, DurationText.nanoseconds(text), text);
                assertEquals(ns, DurationText.nanoseconds(DurationText.portable(text)), text);
            }
        }
    }

    @Test
    void isListedAsGaleraWouldListIt() throws OptionException {
        final ProviderOptions options = new ProviderOptions();
        options.initialise("repl.causal_read_timeout=5m; carillon.fate_timeout=1d; pc.wait_prim_timeout=90 s; pc.announce_timeout=4");
        assertEquals(List.of("PT5M", "P1D", "PT1M30S", "4"), List.of(options.text("repl.causal_read_timeout"),
            options.text("carillon.fate_timeout"), options.text("pc.wait_prim_timeout"), options.text("pc.announce_timeout")));
        assertEquals("Setting 'evs.suspect_timeout' to '5 months' failed: expected a duration such as PT1M30S, 90 (seconds),"
            + " 500ms, 1h30m or 2 weeks",
            assertThrows(OptionException.class, () -> options.change("evs.suspect_timeout=5 months")).getMessage());
        assertEquals("PT1M30S", options.change("pc.wait_prim_timeout=90s").get("pc.wait_prim_timeout"), "the same again");
        options.change("carillon.scrub.period=2 weeks; carillon.log.retention=1h30m; carillon.outage_wait=P1W");
        assertEquals(List.of("P14D", "PT1H30M", "P7D"), List.of(options.text("carillon.scrub.period"),
            options.text("carillon.log.retention"), options.text("carillon.outage_wait")));
    }
}
