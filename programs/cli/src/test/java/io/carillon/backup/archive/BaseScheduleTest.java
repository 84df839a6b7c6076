// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.archive;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.backup.repository.BaseFacts;
import io.carillon.backup.repository.BaseManifest;
import io.carillon.sidecar.backup.ArchiveOrder;
import io.carillon.sidecar.backup.BackupSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class BaseScheduleTest {
    private static BackupSettings settings(final String every, final int atMinute) {
        return new BackupSettings("/backup", "", "", Duration.parse(every).toMillis(), atMinute, 0);
    }

    private static String next(final String last, final String every, final int atMinute) {
        final long lastMs = Instant.parse("2027-03-" + last + ":00Z").toEpochMilli();
        return Instant.ofEpochMilli(BaseSchedule.nextMs(lastMs, settings(every, atMinute))).toString().substring(8, 16);
    }

    @Test
    void basesKeepTheirTimeOfDay() {
        assertEquals("02T15:10", next("01T15:10", "P1D", -1));
        assertEquals("02T03:00", next("01T15:10", "P1D", 180));
        assertEquals("02T03:00", next("01T03:00", "P1D", 180));
        assertEquals("08T03:00", next("01T03:01", "P7D", 180));
        assertEquals("01T09:00", next("01T03:01", "PT6H", 180));
        assertEquals("02T03:00", next("02T00:01", "PT7H", 180));
    }

    @Test
    void anotherSeriesOrKeyNeedsABase() {
        final BaseManifest base = new BaseManifest(null, "", new BaseFacts(1, 1, 0, "", "MySQL 8.4.2", "", "", 0, Map.of(), true), 0, 0, 0,
            0, "", "a");
        final Function<String, ArchiveOrder> running = product -> new ArchiveOrder(settings("P1D", -1), 1, true, false, product);
        assertFalse(BaseSchedule.isDue(base, running.apply("MySQL 8.4.7"), "a", 1));
        assertTrue(BaseSchedule.isDue(base, running.apply("MySQL 9.7.0"), "a", 1));
        assertTrue(BaseSchedule.isDue(base, running.apply("MySQL 8.4.2"), "b", 1));
        assertTrue(BaseSchedule.isDue(null, running.apply("MySQL 8.4.2"), "a", 1));
    }
}
