// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.repository;

import io.carillon.backup.feed.Branch;

/**
 * The result of {@code carillon backup verify}.
 *
 * @param summary what was verified, as a sentence.
 * @param error empty if the backup has passed.
 */
public record Verification(long timeMs, String summary, String error) {
    static String folder(final Branch branch) {
        return branch + "/verified";
    }
}
