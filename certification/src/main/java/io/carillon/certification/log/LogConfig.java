// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

/**
 * Settings of the log, sizes in bytes.
 *
 * @param durability what {@code flush} waits for.
 * @param segmentLength of one file, preallocated.
 * @param tailLength newest entries that are kept in memory.
 * @param retainLength kept on disk before whole segments are purged; {@link WriteSetLog#retain} keeps what is young, too.
 * @param keys what the log is encrypted with.
 */
public record LogConfig(Durability durability, int segmentLength, int tailLength, long retainLength, LogKeys keys) {
    /** Of a log that is not encrypted. */
    public LogConfig(final Durability durability, final int segmentLength, final int tailLength, final long retainLength) {
        this(durability, segmentLength, tailLength, retainLength, LogKeys.NONE);
    }

    /** The defaults with this durability. */
    public static LogConfig defaults(final Durability durability) {
        return new LogConfig(durability, 64 << 20, 32 << 20, 1L << 30);
    }

    /** The same, keeping {@code length} at least. */
    public LogConfig retaining(final long length) {
        return new LogConfig(durability, segmentLength, tailLength, Math.max(retainLength, length), keys);
    }

    /** The same with these keys. */
    public LogConfig with(final LogKeys newKeys) {
        return new LogConfig(durability, segmentLength, tailLength, retainLength, newKeys);
    }
}
