// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.feed;

import java.util.HexFormat;
import java.util.UUID;

/**
 * The stretch of a history between two restarts of the whole cluster. A restart may use seqnos again, but never within one branch.
 *
 * @param stamp of the restart with which the branch begins.
 */
public record Branch(UUID history, long stamp) {
    /** The stamp of what came before all known restarts. */
    public static final long NO_STAMP = 0;

    /** The name of the branch's folder in the place. */
    @Override
    public String toString() {
        return history + "." + HexFormat.of().toHexDigits(stamp);
    }
}
