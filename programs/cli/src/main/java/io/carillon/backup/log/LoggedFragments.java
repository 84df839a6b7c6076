// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.log;

import static io.carillon.wsrep.WriteSetLayout.FRAGMENT_HEADER_LENGTH;
import static io.carillon.wsrep.WriteSetLayout.FRAGMENT_NUMBER_OFFSET;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.carillon.certification.FragmentedWriteSet;
import io.carillon.certification.WriteSetFlyweight;
import io.carillon.certification.log.ReadOnlyLog;
import io.carillon.group.EntryKind;
import io.carillon.group.LogEntry;
import java.io.IOException;
import java.util.Arrays;

/** The sections of a large write set that commits. They stay in the log, so the memory grows by only 16 bytes for each fragment. */
final class LoggedFragments {
    private final ReadOnlyLog log;
    private final LogEntry entry = new LogEntry();
    private final long[] indexes;
    /** Where each fragment begins in the sections, and then where the last one ends. */
    private final long[] starts;

    /** Searches backwards from the WRITE_SET entry {@code closing}, because a reader may have begun after the first fragment. */
    LoggedFragments(final ReadOnlyLog log, final LogEntry closing, final long call, final WriteSetFlyweight header) throws IOException {
        this.log = log;
        indexes = new long[header.fragmentCount()];
        starts = new long[indexes.length + 1];
        starts[indexes.length] = header.sectionsLength();
        int number = indexes.length - 1;
        for (long index = closing.index - 1; number >= 0; index--) {
            log.readHeader(index, entry);
            if (entry.kind != EntryKind.FRAGMENT || entry.originMsb != closing.originMsb || entry.originLsb != closing.originLsb) {
                continue;
            }
            final int length = log.readPayload(entry, FRAGMENT_HEADER_LENGTH) - FRAGMENT_HEADER_LENGTH;
            if (FragmentedWriteSet.isFragment(entry) && FragmentedWriteSet.callOf(entry) == call) {
                indexes[number] = index;
                starts[number] = starts[number + 1] - length;
                if (entry.payload.getInt(FRAGMENT_NUMBER_OFFSET, LITTLE_ENDIAN) != number || starts[0] != 0) {
                    throw new IOException("the fragments of write set " + closing.seqno + " do not fit its header. Use another node's log");
                }
                number--;
            }
        }
    }

    /** A copy of {@code length} bytes from {@code position} of the sections. */
    byte[] read(final long position, final int length) throws IOException {
        final byte[] bytes = new byte[length];
        final int found = Arrays.binarySearch(starts, position);
        int done = 0;
        for (int number = found >= 0 ? found : -found - 2; done < length; number++) {
            final int offset = FRAGMENT_HEADER_LENGTH + (int) (position + done - starts[number]);
            final int count = (int) Math.min(length - done, starts[number + 1] - position - done);
            log.readHeader(indexes[number], entry);
            log.readPayload(entry, offset + count);
            entry.payload.getBytes(offset, bytes, done, count);
            done += count;
        }
        return bytes;
    }
}
