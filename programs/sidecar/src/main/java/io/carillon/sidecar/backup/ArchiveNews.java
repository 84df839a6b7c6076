// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.backup;

/**
 * What the archiver writes to its standard output each second. Times are milliseconds since 1970. The time 0 and an empty text mean none.
 *
 * @param history the UUID of the history that the archiver reads.
 * @param stored the last seqno that is whole in the place; -1: unknown.
 * @param archivedMs the time of the last stored mark.
 * @param error why archiving fails now.
 * @param gap what the archive lacks, or that it ends before the seqno that the group knows to be stored.
 */
public record ArchiveNews(String history, long stored, long archivedMs, long restorableFromMs, long restorableUntilMs, long baseMs,
    long verifiedMs, boolean isTakingBase, String error, String baseError, String verifyError, String gap) {
    public static final ArchiveNews NONE = new ArchiveNews("", -1, 0, 0, 0, 0, 0, false, "", "", "", "");

    /** An archiver that has not listed the place yet knows less than the one before it, and has not shown that the error is over. */
    ArchiveNews after(final ArchiveNews earlier) {
        return stored >= 0 ? this : earlier.failing(error.isEmpty() ? earlier.error : error);
    }

    ArchiveNews failing(final String why) {
        return new ArchiveNews(history, stored, archivedMs, restorableFromMs, restorableUntilMs, baseMs, verifiedMs, false, why, baseError,
            verifyError, gap);
    }
}
