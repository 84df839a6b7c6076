// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a restore has done, or would do.
 *
 * @param time of the restored state in ISO 8601; null if the target was a seqno.
 * @param isComplete false for a dry run, and for a standby that has stopped.
 * @param skipped the write sets that the operator has had left out.
 * @param idleEvents the events that will run on no node of the restored cluster.
 */
public record RestoreResult(String dataDirectory, String product, String branch, String base, long seqno, @Nullable String time,
    boolean isComplete, List<Long> skipped, List<String> idleEvents) {
}
