// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

import java.io.File;
import java.nio.file.Path;

/** The bytes of a file system at one moment, and what they mean for a node (docs/internals/log.md, "A full disk"). */
public record DiskSpace(long free, long total) {
    private static final long RESERVE_MAX = 512L << 20;
    /** InnoDB extends its system tablespace by 64 MiB at once. */
    private static final long RESERVE_MIN = 96L << 20;

    /** A directory that cannot be examined has no bytes at all, and never counts as full. */
    public static DiskSpace of(final Path directory) {
        // Of java.io, since a FileStore reads the table of all mounts.
        final File place = directory.toFile();
        return new DiskSpace(place.getUsableSpace(), place.getTotalSpace());
    }

    /** With less than this, writes are refused. It is for what is on its way, and for the statements that make room. */
    public long reserve() {
        return Math.clamp(total / 20, Math.min(RESERVE_MIN, total / 8), RESERVE_MAX);
    }

    /** Tells whether the log must shrink, which it does before any write is refused. */
    public boolean isAlmostFull() {
        return free < 2 * reserve();
    }
}
