// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

import java.util.Map;

/**
 * What another process needs to read the stable entries of a log from its files.
 *
 * @param edition changes when the log is opened, or loses entries at its end that were given to readers.
 * @param lastBaseIndex names the segment that holds the entry {@code endIndex}.
 * @param keys the keys of the payloads by their ids, in hexadecimal digits. They are derived keys, which open nothing else.
 */
public record LogExtent(long edition, long generation, long lastBaseIndex, long endIndex, long endEpoch, Map<Integer, String> keys) {
    /** Leaves the keys out. */
    @Override
    public String toString() {
        return "generation " + generation + " up to entry " + endIndex;
    }
}
