// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import java.io.File;
import java.nio.file.Path;

/** How much a copy of the data may take of a disk that a node needs, too. */
public final class DiskRoom {
    /** More than the level at which a node begins to purge its log and to slow its writers. */
    private static final long RESERVE_MAX = 2L << 30;
    private static final int RESERVED_PART = 8;

    private DiskRoom() {
    }

    /** Negative once the reserve is touched. */
    public static long spare(final Path directory) {
        final File place = directory.toFile();
        return place.getUsableSpace() - Math.min(RESERVE_MAX, place.getTotalSpace() / RESERVED_PART);
    }
}
