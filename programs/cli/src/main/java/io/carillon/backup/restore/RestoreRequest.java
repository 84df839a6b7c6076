// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import io.carillon.backup.place.PlaceSettings;
import io.carillon.backup.repository.Repository;
import io.carillon.backup.repository.RestoreTarget;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * What the operator has asked for.
 *
 * @param branch as typed; empty if the archive leaves no choice.
 * @param base the id of the base to begin with; empty for the newest one that fits.
 * @param targetText the target as typed. A time such as "10 minutes ago" keeps its first meaning when the command is repeated.
 * @param accepted DDL whose result counts, even if it differs from the cluster's.
 * @param skipped write sets that are left out.
 * @param delay how far a standby stays behind.
 * @param port of a standby; 0 for the default.
 */
public record RestoreRequest(Mode mode, Setup setup, String branch, String base, RestoreTarget target, String targetText,
    Set<Long> accepted, Set<Long> skipped, Duration delay, int port) {

    /** {@code FINISH_AS_IS} applies nothing more, and so needs no archive. */
    public enum Mode { RESTORE, FOLLOW, FINISH, FINISH_AS_IS }

    /**
     * What a data directory remembers for the command that continues or finishes its restore.
     *
     * @param serverProgram empty for the installed one.
     */
    public record Setup(PlaceSettings place, boolean allowsClear, String serverProgram, List<String> serverOptions) {
        Repository open() throws IOException {
            return Repository.open(place, allowsClear);
        }
    }
}
