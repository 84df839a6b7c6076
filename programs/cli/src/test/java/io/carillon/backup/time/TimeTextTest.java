// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.time;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class TimeTextTest {
    private static final Instant NOW = Instant.parse("2027-01-14T10:56:00Z");
    private static final Instant MEANT = Instant.parse("2027-01-14T09:26:00Z");

    @Test
    void readsTimesAsPeopleTypeThem() {
        for (final String text : List.of("2027-01-14T09:26:00Z", "2027-01-14 9:26 utc", " 2027-01-14  10:26:00.000 +0100",
            "2027-01-14 10:26:00+01", "2027-01-14T05:56-03:30", "2027-01-14 11:26 UTC+2", "2027-01-14 10:26 europe/berlin",
            "2027-01-14 10:26 CET", "90 minutes ago", "1h30m", "an hour and 30 minutes ago", "PT1H30M", "1.5h ago",
            TimeText.show(MEANT.toEpochMilli()))) {
            assertEquals(MEANT, TimeText.parse(text, NOW), text);
        }
        assertEquals(NOW, TimeText.parse("now", NOW));
        assertEquals(Instant.parse("2027-07-01T10:00:00Z"), TimeText.parse("2027-07-01 12:00 CEST", NOW));
    }

    @Test
    void namesTheChoicesForAnAmbiguousTime() {
        refuses("2027-01-14 09:26", "'2027-01-14 09:26 UTC'");
        refuses("2027-01-14", "'2027-01-14 00:00 UTC'");
        refuses("2026-10-25 02:30 Europe/Berlin", "2026-10-25T02:30+02:00 or 2026-10-25T02:30+01:00");
        refuses("2027-03-28 02:30 Europe/Berlin", "skipped");
        refuses("2027-07-01 12:00 CET", "2027-07-01T12:00+02:00 or 2027-07-01T12:00+01:00");
        refuses("2027-01-14 09:26 CST", "+08:00");
    }

    @Test
    void refusesWhatIsNoTime() {
        for (final String text : List.of("", "5012", "03/04/2027 09:26 UTC", "2027-02-30 09:26Z", "2027-01-14 25:00Z", "1.5", "-1h", "P1M",
            "1 month ago", "2027-01-14 09:26+25", "2027-01-14 09:26 Mars/Base", "2027-01-14 09:26 PM", "1h later")) {
            refuses(text, "is no time");
        }
        assertThrows(IllegalArgumentException.class, () -> TimeText.duration("1h ago"));
    }

    private static void refuses(final String text, final String expected) {
        final String message = String.valueOf(assertThrows(IllegalArgumentException.class, () -> TimeText.parse(text, NOW)).getMessage());
        assertTrue(message.contains(expected), message);
    }
}
