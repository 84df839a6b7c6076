// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.simulator;

import io.carillon.group.EntryKind;
import io.carillon.group.MemoryLog;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * What the observer of an {@link OldStateRun} knows: the tree of all histories, and what became of each acknowledged write. Histories may
 * fork here, so {@link GroupHistory}, which holds everybody to one of them, cannot judge these runs.
 */
final class WriteLedger {
    /** An entry that takes a seqno, with all before it. {@code write} is 0 for a view. Compared by identity. */
    static final class History {
        final History parent;
        final long seqno;
        final long write;

        History(final History parent, final long seqno, final long write) {
            this.parent = parent;
            this.seqno = seqno;
            this.write = write;
        }

        /** Tells whether {@code history} has {@code entry}; null is the empty history. */
        static boolean has(final History history, final History entry) {
            History at = history;
            while (at != null && at.seqno > entry.seqno) {
                at = at.parent;
            }
            return at == entry;
        }
    }

    /** Every process describes itself by a random number in its views, so equal views are the same view. */
    private record Key(long epoch, long index, long payloadDigest) {
    }

    private final Map<Key, History> entries = new HashMap<>();
    /** The acknowledged writes, with the number of the event that acknowledged each. */
    private final Map<History, Long> acknowledged = new LinkedHashMap<>();
    private final Set<Long> saved = new HashSet<>();
    private long lastReport = -1;
    private long lastWord = -1;

    /** The entry was appended to a log whose history was {@code before}, which is null where the log has just started over. */
    History appended(final MemoryLog.Held entry, final History before) {
        final long write = entry.kind() == EntryKind.WRITE_SET ? ByteBuffer.wrap(entry.payload()).getLong() : 0;
        final History history = entries.computeIfAbsent(key(entry), any -> new History(before, entry.seqno(), write));
        if (before != null && history.parent != before) {
            throw new GroupHistory.Violated("histories are mixed in a log, at seqno " + entry.seqno());
        }
        return history;
    }

    /** The history up to an entry that was appended somewhere; null for one that was not. */
    History of(final MemoryLog.Held entry) {
        return entries.get(key(entry));
    }

    private static Key key(final MemoryLog.Held entry) {
        return new Key(entry.epoch(), entry.index(), StoredEntry.payloadDigest(entry.payload()));
    }

    void acknowledged(final History write, final long event) {
        acknowledged.put(write, event);
    }

    Set<History> acknowledged() {
        return acknowledged.keySet();
    }

    void saved(final History write) {
        saved.add(write.write);
    }

    boolean isSaved(final History write) {
        return saved.contains(write.write);
    }

    /** A node reported that commits may be lost. */
    void reported(final long event) {
        lastReport = event;
    }

    /** An operator decided that commits may be lost. */
    void word(final long event) {
        lastWord = event;
    }

    boolean isReportedSince(final History write) {
        return lastReport >= acknowledged.get(write);
    }

    boolean hasWordSince(final History write) {
        return lastWord >= acknowledged.get(write);
    }
}
