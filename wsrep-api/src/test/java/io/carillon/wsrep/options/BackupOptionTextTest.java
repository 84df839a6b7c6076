// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.options;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BackupOptionTextTest {
    @Test
    void aPlaceHasOneSpelling() {
        Map.of("S3://backups/Shop/", "s3://backups/Shop", "s3://backups", "s3://backups", "/mnt//my backup/", "/mnt/my backup",
            "file:///mnt/backup", "/mnt/backup", "None", "", "OFF", "", "", "")
            .forEach((text, place) -> assertEquals(place, BackupOptionText.place(text), text));
    }

    @Test
    void timesOfTheDayAreInUtc() {
        Map.of("03:00", 180, "3:05", 185, "03:00:00Z", 180, "3 pm", 900, "12am", 0, "23:59 UTC", 1439, "01:00+02:00", 1380,
            "22:00 UTC-5", 180, "06:00+0530", 30, "none", -1)
            .forEach((text, minute) -> assertEquals(minute, BackupOptionText.minuteOfDay(text), text));
    }

    @Test
    void periodsAreReadAsPeopleWriteThem() {
        Map.of("P7D", 168L, "7d", 168L, "7 days", 168L, "2w", 336L, "P2W", 336L, "1 Week", 168L, "120min", 2L, "60 minutes", 1L,
            "PT60M", 1L, "1.5d", 36L).forEach((text, hours) -> assertEquals(hours * 3_600_000, BackupOptionText.periodMs(text), text));
        assertEquals(5_400_000, BackupOptionText.periodMs("1h30m"));
    }

    @Test
    void aRunningNodeRefusesWhatIsUnclear() {
        for (final String text : List.of("=backup", "=yes", "=s3://", "=s3://key:secret@backups", "=https://backups", "=file://host/dir",
            ".key_file=backup.key", ".at=24:00", ".at=13pm", ".at=03:00 CET", ".keep=7", ".keep=6M", ".keep=P1M", ".keep=", ".every=0s",
            ".keep=6m 2d", ".keep=1w 6 m", ".keep=1e3")) {
            assertEquals(OptionException.Kind.BAD_VALUE,
                assertThrows(OptionException.class, () -> new ProviderOptions().change("carillon.backup" + text), text).kind());
        }
    }
}
