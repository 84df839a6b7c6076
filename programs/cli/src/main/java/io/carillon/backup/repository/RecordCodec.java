// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.repository;

import io.carillon.backup.feed.FeedRecord;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.Member;
import io.carillon.wsrep.MySqlVersion;
import io.carillon.wsrep.View;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/** The bytes of the records in a piece, as docs/internals/backup.md specifies them. */
final class RecordCodec {
    private RecordCodec() {
    }

    /** Throws {@link java.nio.BufferOverflowException} if the record does not fit. */
    static void write(final FeedRecord record, final ByteBuffer out) {
        switch (record) {
            case FeedRecord.ViewChange change -> {
                writeView(change.view(), begin('V', record, out));
                writeForks(change.forks(), out);
            }
            case FeedRecord.WriteSet set -> {
                begin(set.commits() ? 'W' : 'L', record, out).putLong(set.seqno() - set.dependsOn()).putInt(set.flags());
                putId(out, set.origin()).putLong(set.transaction()).putLong(set.connection());
                putBytes(out, set.names());
                putBytes(out, set.annotation());
                putBytes(out.putLong(set.dataLength()), set.data());
            }
            case FeedRecord.Part part -> putBytes(begin(part.isLast() ? 'E' : 'P', record, out), part.data());
            case FeedRecord.Mark mark -> begin('M', record, out).putLong(mark.stable()).putLong(mark.clockMs());
            case FeedRecord.FailedDdl failed -> begin('F', record, out).putLong(failed.failedSeqno()).putInt(failed.error());
            case FeedRecord.Skipped skip -> begin('S', record, out).putLong(skip.skippedSeqno());
            case FeedRecord.Altered altered -> {
                putText(begin('A', record, out), altered.database());
                putText(out, altered.statement());
            }
        }
    }

    /** Throws {@link BufferUnderflowException} or {@link IllegalArgumentException} if the bytes are no record. */
    static FeedRecord read(final ByteBuffer in) {
        final byte kind = in.get();
        final long seqno = in.getLong();
        return switch (kind) {
            case 'V' -> new FeedRecord.ViewChange(readView(seqno, in), readForks(in));
            case 'W', 'L' -> new FeedRecord.WriteSet(seqno, seqno - in.getLong(), in.getInt(), kind == 'W', id(in), in.getLong(),
                in.getLong(), bytes(in), bytes(in), in.getLong(), bytes(in));
            case 'P', 'E' -> new FeedRecord.Part(seqno, bytes(in), kind == 'E');
            case 'M' -> new FeedRecord.Mark(seqno, in.getLong(), in.getLong());
            case 'F' -> new FeedRecord.FailedDdl(seqno, in.getLong(), in.getInt());
            case 'S' -> new FeedRecord.Skipped(seqno, in.getLong());
            case 'A' -> new FeedRecord.Altered(seqno, text(in), text(in));
            default -> throw new IllegalArgumentException("a record has the unknown kind " + kind);
        };
    }

    static void writeForks(final List<FeedRecord.Fork> forks, final ByteBuffer out) {
        out.putInt(forks.size());
        forks.forEach(fork -> out.putLong(fork.stamp()).putLong(fork.firstSeqno()));
    }

    static List<FeedRecord.Fork> readForks(final ByteBuffer in) {
        return list(in, () -> new FeedRecord.Fork(in.getLong(), in.getLong()));
    }

    private static void writeView(final View view, final ByteBuffer out) {
        putId(out, view.stateId().uuid()).putLong(view.number()).putInt(view.protocol()).putInt(view.members().size());
        for (final Member member : view.members()) {
            putText(putId(out, member.id()), member.name());
            putText(out, member.incoming());
        }
        out.put((byte) (view.isMixed() ? 1 : 0)).putInt(view.mySqlVersions().size());
        view.mySqlVersions().forEach(version -> out.putInt(version.number()));
    }

    private static View readView(final long seqno, final ByteBuffer in) {
        return new View(new Gtid(id(in), seqno), in.getLong(), View.Status.PRIMARY, -1, in.getInt(),
            list(in, () -> new Member(id(in), text(in), text(in))), in.get() != 0, list(in, () -> new MySqlVersion(in.getInt())));
    }

    private static ByteBuffer begin(final char kind, final FeedRecord record, final ByteBuffer out) {
        return out.put((byte) kind).putLong(record.seqno());
    }

    private static ByteBuffer putId(final ByteBuffer out, final UUID id) {
        return out.putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
    }

    private static void putBytes(final ByteBuffer out, final byte[] bytes) {
        out.putInt(bytes.length).put(bytes);
    }

    private static void putText(final ByteBuffer out, final String text) {
        putBytes(out, text.getBytes(StandardCharsets.UTF_8));
    }

    private static UUID id(final ByteBuffer in) {
        return new UUID(in.getLong(), in.getLong());
    }

    private static byte[] bytes(final ByteBuffer in) {
        final byte[] bytes = new byte[count(in)];
        in.get(bytes);
        return bytes;
    }

    private static String text(final ByteBuffer in) {
        return new String(bytes(in), StandardCharsets.UTF_8);
    }

    private static <T> List<T> list(final ByteBuffer in, final Supplier<T> element) {
        final List<T> all = new ArrayList<>();
        for (int left = count(in); left > 0; left--) {
            all.add(element.get());
        }
        return all;
    }

    private static int count(final ByteBuffer in) {
        final int count = in.getInt();
        if (count < 0 || count > in.remaining()) {
            throw new BufferUnderflowException();
        }
        return count;
    }
}
