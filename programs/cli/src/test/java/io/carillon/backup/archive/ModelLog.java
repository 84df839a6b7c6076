// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.archive;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.backup.feed.Branch;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.feed.FeedSupply;
import io.carillon.backup.feed.RecordReader;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.Member;
import io.carillon.wsrep.MySqlVersion;
import io.carillon.wsrep.View;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

/** A node's log as a list of records, which a test writes. */
final class ModelLog implements FeedSupply {
    final List<FeedRecord> records = new ArrayList<>();
    long first = 1;

    private final Random random;

    ModelLog(final Random random) {
        this.random = random;
        view(new UUID(random.nextLong(), 1), List.of(new FeedRecord.Fork(random.nextLong(), 1)));
    }

    /** The log of another node, which has everything up to {@code seqno}. */
    ModelLog copyThrough(final long seqno) {
        final ModelLog copy = new ModelLog(random);
        copy.records.clear();
        records.stream().filter(record -> record.seqno() <= seqno).forEach(copy.records::add);
        return copy;
    }

    ModelLog write(final int count) {
        for (int i = 0; i < count; i++) {
            writeOfLength(random.nextInt(40));
        }
        return this;
    }

    void writeOfLength(final int length) {
        final long seqno = lastSeqno() + 1;
        records.add(new FeedRecord.WriteSet(seqno, seqno - 1, 65, length > 0, new UUID(1, 2), random.nextLong(), 7, part(3), part(2),
            length, part(length)));
        for (int left = length - FeedRecord.PART_LENGTH; left > 0; left -= FeedRecord.PART_LENGTH) {
            records.add(new FeedRecord.Part(seqno, part(left), left <= FeedRecord.PART_LENGTH));
        }
    }

    private byte[] part(final int left) {
        final byte[] bytes = new byte[Math.min(left, FeedRecord.PART_LENGTH)];
        random.nextBytes(bytes);
        return bytes;
    }

    ModelLog mark(final long clockMs) {
        records.add(new FeedRecord.Mark(lastSeqno(), lastSeqno(), clockMs));
        return this;
    }

    ModelLog changeView() {
        return view(branch().history(), viewAt(lastSeqno()).forks());
    }

    ModelLog restart() {
        return view(branch().history(), Stream.concat(viewAt(lastSeqno()).forks().stream(),
            Stream.of(new FeedRecord.Fork(random.nextLong(), lastSeqno() + 1))).toList());
    }

    private ModelLog view(final UUID history, final List<FeedRecord.Fork> forks) {
        records.add(new FeedRecord.ViewChange(new View(new Gtid(history, lastSeqno() + 1), 1, View.Status.PRIMARY, -1, 4,
            List.of(new Member(new UUID(random.nextLong(), 0), "nö", "host:3306")), false, List.of(new MySqlVersion(80402))), forks));
        return this;
    }

    Branch branch() {
        return viewAt(lastSeqno()).branch();
    }

    private FeedRecord.ViewChange viewAt(final long seqno) {
        return (FeedRecord.ViewChange) records.reversed().stream()
            .filter(record -> record.seqno() <= seqno && record instanceof FeedRecord.ViewChange).findFirst().orElseThrow();
    }

    /** Everything that the reader has now, in a form that can be compared. */
    static List<String> drain(final RecordReader reader) throws IOException {
        final List<String> all = new ArrayList<>();
        for (FeedRecord record = reader.next(); record != null; record = reader.next()) {
            all.add(record.toString().replaceAll("\\[B@\\w+", "") + " in view " + reader.view().seqno() + " " + switch (record) {
                case FeedRecord.WriteSet set -> Arrays.deepHashCode(new byte[][] {set.names(), set.annotation(), set.data()});
                case FeedRecord.Part part -> Arrays.hashCode(part.data());
                default -> 0;
            });
        }
        return all;
    }

    @Override
    public long firstSeqno() {
        return first;
    }

    @Override
    public long lastSeqno() {
        return records.isEmpty() ? 0 : records.getLast().seqno();
    }

    @Override
    public RecordReader read(final long seqno) {
        assertTrue(first <= seqno && seqno <= lastSeqno(), "seqno " + seqno + " is not in the log");
        return new RecordReader() {
            private int next = (int) records.stream().filter(record -> record.seqno() < seqno).count();

            @Override
            public FeedRecord.ViewChange view() {
                return viewAt(next == 0 ? seqno : Math.max(seqno, records.get(next - 1).seqno()));
            }

            @Override
            public FeedRecord next() {
                return next < records.size() ? records.get(next++) : null;
            }

            @Override
            public void close() {
                // A list needs no closing.
            }
        };
    }
}
