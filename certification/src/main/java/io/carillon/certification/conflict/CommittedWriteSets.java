// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.conflict;

import io.carillon.certification.VerdictWindow;
import io.carillon.certification.WriteSetFlyweight;
import io.carillon.group.EntryKind;
import io.carillon.group.LogEntry;
import io.carillon.group.RingLog;
import io.carillon.wsrep.KeyType;
import io.carillon.wsrep.WriteSetFlags;
import io.carillon.wsrep.WriteSetLayout;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Copies committed write sets from the log, the latest first, and only as many at a time as the engine's thread can afford.
 *
 * <p><b>Threading:</b> the engine's thread.
 */
public final class CommittedWriteSets {
    /** With {@link #BYTES_MAX} a page takes a fraction of a millisecond. */
    private static final int SEQNOS_MAX = 256;
    private static final int BYTES_MAX = 256 << 10;
    private static final int NAMES_LENGTH_MAX = 1 << 20;
    private static final int TABLE_DEPTH = 2;

    /** The write sets above {@code after}, the latest first. {@code length}: the bytes that were read for them. */
    public record Page(long after, long length, List<CommittedWriteSet> writeSets) {
    }

    private final LoggedWriteSet logged = new LoggedWriteSet();
    private final LogEntry entry = new LogEntry();

    /** Reads from {@code until} back towards {@code after}. A write set whose verdict is forgotten counts as committed. */
    public Page read(final RingLog log, final VerdictWindow verdicts, final long after, final long until) {
        final List<CommittedWriteSet> found = new ArrayList<>();
        long length = 0;
        long seqno = until;
        for (; seqno > Math.max(after, until - SEQNOS_MAX) && length < BYTES_MAX; seqno--) {
            if (seqno >= verdicts.first() && seqno <= verdicts.position() && !verdicts.commits(seqno)) {
                continue;
            }
            if (logged.read(seqno, log)) {
                final WriteSetFlyweight header = logged.header();
                length += header.fragmentCount() == 0 ? header.sectionsLength() : BYTES_MAX; // the search for fragments fills a page
                // The last fragment of a streaming transaction commits it, and has a key for each table of the earlier fragments.
                if (header.isIsolated() || header.has(WriteSetFlags.TRX_END) && !header.has(WriteSetFlags.ROLLBACK)) {
                    found.add(copy(seqno, header));
                }
            } else if (!isView(seqno, log)) {
                found.add(new CommittedWriteSet(seqno, null, null));
                return new Page(seqno - 1, length, found);
            }
        }
        return new Page(seqno, length, found);
    }

    private boolean isView(final long seqno, final RingLog log) {
        final long index = log.indexOfSeqno(seqno);
        return index > 0 && log.read(index, entry) && entry.kind != EntryKind.WRITE_SET;
    }

    private CommittedWriteSet copy(final long seqno, final WriteSetFlyweight header) {
        final byte[] names = header.has(WriteSetFlags.MIXED_KEYS) || header.namesLength() > NAMES_LENGTH_MAX ? null : logged.names();
        if (names == null) {
            return new CommittedWriteSet(seqno, null, null);
        }
        // The plugin for MySQL only refers to the tables that a cascade changes, and has such write sets and its DDL applied alone.
        final boolean isOfPlugin = header.has(WriteSetFlags.PLUGIN_KEYS);
        if (header.fragmentCount() > 0 || header.isIsolated() || !header.has(WriteSetFlags.TRX_START)
            || isOfPlugin && header.has(WriteSetFlags.PA_UNSAFE)) {
            return new CommittedWriteSet(seqno, tables(names, null), null);
        }
        final BitSet changed = new BitSet();
        for (int key = 0; key < header.keyCount(); key++) {
            final int meta = header.keyMeta(key);
            final int table = meta >>> WriteSetLayout.KEY_TABLE_SHIFT;
            final int depth = meta >>> WriteSetLayout.KEY_DEPTH_SHIFT & WriteSetLayout.KEY_DEPTH_MASK;
            if (header.keyType(key).code() >= KeyType.UPDATE.code() && depth >= TABLE_DEPTH && table < names.length) {
                changed.set(table);
            }
        }
        final byte[] events = new byte[(int) header.dataLength()];
        header.buffer().getBytes(header.dataOffset(), events);
        return new CommittedWriteSet(seqno, tables(names, changed), events,
            isOfPlugin ? Objects.requireNonNullElse(tables(names, null), List.of()) : List.of());
    }

    /** The tables in a section of names: all, or those whose numbers are {@code wanted}. Null: the section is malformed. */
    private static @Nullable List<CommittedWriteSet.Name> tables(final byte[] names, final @Nullable BitSet wanted) {
        final List<CommittedWriteSet.Name> tables = new ArrayList<>();
        final ByteBuffer in = ByteBuffer.wrap(names).order(ByteOrder.LITTLE_ENDIAN);
        for (int number = 0; in.remaining() >= Short.BYTES; number++) {
            final int length = Short.toUnsignedInt(in.getShort());
            if (length > in.remaining()) {
                return null;
            }
            final String name = new String(names, in.position(), length, StandardCharsets.UTF_8);
            in.position(in.position() + length);
            final int split = name.indexOf('\0');
            if (split >= 0 && (wanted == null || wanted.get(number))) {
                tables.add(new CommittedWriteSet.Name(name.substring(0, split), name.substring(split + 1)));
            }
        }
        return tables;
    }
}
