// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.sidecar.backup.ArchiveNews;
import io.carillon.sidecar.backup.BackupSettings;
import io.carillon.sidecar.backup.BackupState;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupDiagnosisTest {
    private static final long NOW = Instant.parse("2027-03-14T09:26:06Z").toEpochMilli();
    private static final long DAY = 86_400_000;
    private static final BackupSettings SETTINGS = new BackupSettings("/backup", "", "", DAY, -1, 7 * DAY);
    private static final ArchiveNews GOOD = news(NOW - 3600, NOW - DAY / 4, "");

    private static ArchiveNews news(final long untilMs, final long baseMs, final String errors) {
        return new ArchiveNews("h", 7, untilMs, NOW - 7 * DAY + 1, baseMs == 0 ? 0 : untilMs, baseMs, NOW - 2 * DAY, false, errors, errors,
            errors, errors);
    }

    private static BackupDiagnosis.Server archiver(final ArchiveNews news, final long lagMs) {
        return new BackupDiagnosis.Server("n2", false, new BackupState(SETTINGS, "aa", "", true, lagMs, NOW - 9 * DAY, news));
    }

    private static BackupDiagnosis of(final BackupDiagnosis.Server... servers) {
        return new BackupDiagnosis(List.of(servers), NOW);
    }

    private static List<String> codes(final BackupDiagnosis diagnosis) {
        final List<String> codes = diagnosis.problems().stream().map(Overview.Problem::code).toList();
        assertTrue(BackupDiagnosis.CODES.containsAll(codes), "each problem has a metric");
        return codes;
    }

    @Test
    void noBackupIsSaidAndIsNoProblem() {
        final BackupDiagnosis diagnosis = of(new BackupDiagnosis.Server("n1", true, null));
        assertEquals("There is no backup: carillon.backup is not set.", diagnosis.summary().sentence());
        assertEquals(List.of(), codes(diagnosis));
    }

    @Test
    void theTimesAreRoundedInwards() {
        final BackupDiagnosis diagnosis = of(archiver(GOOD, 4000));
        assertEquals("The data can be restored to any time from 2027-03-07T09:26:07Z to 2027-03-14T09:26:02Z, 4 s ago.",
            diagnosis.summary().sentence());
        assertEquals("n2 archives to /backup. The last base is 6 h old. The backup was verified 2 days ago.", diagnosis.summary().detail());
        assertEquals(List.of(), codes(diagnosis));
    }

    @Test
    void whatStopsWithoutAnErrorBecomesAProblem() {
        assertEquals(List.of("backup-behind"), codes(of(archiver(GOOD, 60_000))));
        assertEquals(List.of("backup-behind"), codes(of(archiver(news(NOW - 300_000, NOW - DAY, ""), 0))));
        assertEquals(List.of("backup-base-overdue"), codes(of(archiver(news(NOW, NOW - 3 * DAY, ""), 0))));
        assertEquals(List.of("backup-no-base"), codes(of(archiver(news(NOW, 0, ""), 0))));
    }

    @Test
    void eachErrorIsShownAndAFailedVerificationCountsAsNone() {
        final BackupDiagnosis diagnosis = of(archiver(news(NOW, NOW, "broken"), 0));
        assertEquals(List.of("backup-failing", "backup-gap", "backup-base-failed", "backup-verify-failed"), codes(diagnosis));
        assertEquals(-1, diagnosis.summary().verifiedMs());
    }

    @Test
    void nodesWithAnotherKeyOrWithoutAPlaceAreNamed() {
        final BackupDiagnosis diagnosis = of(new BackupDiagnosis.Server("n1", true, null), archiver(GOOD, 0),
            new BackupDiagnosis.Server("n3", false, new BackupState(SETTINGS, "", "", false, 0, NOW, GOOD)));
        assertEquals(List.of("These nodes lack carillon.backup, and cannot take over the archiving: n1.",
            "The backup's key differs: aa on n2; none on n3. A restore needs the key of each node that has archived."),
            diagnosis.problems().stream().map(Overview.Problem::text).toList());
        assertEquals("n2", diagnosis.summary().archiver());
    }
}
