// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.log;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.certification.Origin;
import io.carillon.certification.WriteSetBuilder;
import io.carillon.certification.log.Durability;
import io.carillon.certification.log.LogConfig;
import io.carillon.certification.log.LoggedView;
import io.carillon.certification.log.NodeDirectory;
import io.carillon.certification.log.Storage;
import io.carillon.certification.log.VerdictJournal;
import io.carillon.certification.log.WriteSetLog;
import io.carillon.group.EntryKind;
import io.carillon.group.LogEntry;
import io.carillon.group.MemberId;
import io.carillon.group.ProtocolRange;
import io.carillon.group.RingMember;
import io.carillon.group.message.Configuration;
import io.carillon.group.message.ConfigurationCodec;
import io.carillon.group.message.Lineage;
import io.carillon.replicator.LogReach;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.message.ControlCodec;
import io.carillon.wsrep.KeyType;
import io.carillon.wsrep.WriteSetFlags;
import io.carillon.wsrep.WriteSetLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.agrona.concurrent.UnsafeBuffer;

/** A real log with small segments, which a test writes in the place of a sidecar. */
final class WrittenLog implements AutoCloseable {
    static final UUID HISTORY = new UUID(1, 2);
    static final UUID SESSION = new UUID(3, 4);
    static final long STAMP = 77;
    static final String ANNOTATION = "root@localhost";

    private final NodeDirectory directory;
    private final LogConfig config = new LogConfig(Durability.MEMORY, 16 << 10, 0, 1);
    private WriteSetLog log;
    private long epoch = 1;
    private long settled = Long.MAX_VALUE;
    private boolean journals = true;

    WrittenLog(final Path path) {
        directory = NodeDirectory.in(Storage.FILES, path);
        log = open();
    }

    /** Nothing waits for an fsync, so the log need not hear of one. */
    private WriteSetLog open() {
        return WriteSetLog.open(directory, config, task -> { });
    }

    WriteSetLog log() {
        return log;
    }

    NodeLog reading() throws IOException {
        return new NodeLog(directory.path(), () -> {
            final long last = log.journal().lastSeqno();
            return new LogReach(log.publish(log.endIndex()), Math.max(log.journal().firstSeqno(), log.baseSeqno() + 1),
                Math.min(settled, last), last, last, settled != Long.MAX_VALUE);
        });
    }

    /** From now on the servers are MySQL, and have settled so much. */
    void settle(final long seqno) {
        settled = seqno;
    }

    /** Runs {@code work} as a version that neither sees nor writes the journal, and then restarts. */
    void downgraded(final Runnable work) throws IOException {
        close();
        moveJournal(directory.path().resolve("log"), directory.path());
        log = open();
        journals = false;
        work.run();
        journals = true;
        close();
        moveJournal(directory.path(), directory.path().resolve("log"));
        log = open();
    }

    private static void moveJournal(final Path from, final Path to) throws IOException {
        for (final Path file : Storage.FILES.list(from, ".jnl")) {
            Files.move(file, to.resolve(file.getFileName()));
        }
    }

    void restart() {
        close();
        log = open();
    }

    List<Path> files(final String suffix) throws IOException {
        return Storage.FILES.list(directory.path().resolve("log"), suffix);
    }

    long view(final int protocol) {
        final RingMember member = new RingMember(new MemberId(1, 1), "n1", 1, new byte[0], new ProtocolRange(1, protocol));
        final Lineage lineage = Lineage.unknownThrough(0).with(new Lineage.Restart(1, 1, STAMP, Lineage.Cause.BOOTSTRAP));
        epoch++;
        append(EntryKind.VIEW, ConfigurationCodec.encode(
            new Configuration(epoch, log.endIndex() + 1, HISTORY, epoch, 1, "test", List.of(member), List.of(), List.of(), lineage)));
        final LogEntry entry = new LogEntry();
        assertTrue(log.read(log.endIndex(), entry));
        log.journal().view(LoggedView.of(entry));
        return journal(1);
    }

    long writeSet(final String data, final int distance) {
        final WriteSetBuilder builder = builderOf(data.getBytes(StandardCharsets.UTF_8));
        return end(builder, builder.build(), 0, distance);
    }

    /** Writes a large write set that commits, and runs {@code between} after each fragment. */
    long inFragments(final long call, final byte[] data, final int fragmentLength, final Runnable between) {
        final WriteSetBuilder builder = builderOf(data);
        final int length = builder.build();
        int count = 0;
        for (int at = WriteSetLayout.HEADER_LENGTH; at < length; at += fragmentLength) {
            final byte[] bytes = new byte[Math.min(fragmentLength, length - at)];
            builder.buffer().getBytes(at, bytes);
            append(EntryKind.FRAGMENT, ByteBuffer.allocate(WriteSetLayout.FRAGMENT_HEADER_LENGTH + bytes.length).order(LITTLE_ENDIAN)
                .putLong(call).putInt(count++).putInt(0).put(bytes).array());
            between.run();
        }
        return end(builder, builder.header(count), call, 1);
    }

    void malformed() {
        append(EntryKind.WRITE_SET, new byte[3]);
        journal(VerdictJournal.LOST);
    }

    void control(final Control control) {
        append(EntryKind.CONTROL, new ControlCodec().encode(control).copy());
    }

    private static WriteSetBuilder builderOf(final byte[] data) {
        return new WriteSetBuilder().begin(WriteSetFlags.TRX_START | WriteSetFlags.TRX_END).ids(5, 6)
            .key(KeyType.EXCLUSIVE, new byte[] {'d'}).data(new UnsafeBuffer(data), 0, data.length).annotation(ANNOTATION);
    }

    private long end(final WriteSetBuilder builder, final int length, final long call, final int distance) {
        final byte[] payload = new byte[length + Origin.LENGTH];
        builder.buffer().getBytes(0, payload, 0, length);
        Origin.put(new UnsafeBuffer(payload), length, SESSION.getMostSignificantBits(), SESSION.getLeastSignificantBits(), call);
        append(EntryKind.WRITE_SET, payload);
        return journal(distance);
    }

    private void append(final EntryKind kind, final byte[] payload) {
        log.append(log.endIndex() + 1, log.endSeqno() + (kind.counts() ? 1 : 0), epoch, 1, 1, 0, kind, new UnsafeBuffer(payload), 0,
            payload.length);
        log.flush();
    }

    private long journal(final int distance) {
        if (journals) {
            log.journal().add(log.endSeqno(), log.endIndex(), epoch, distance);
        }
        return log.endSeqno();
    }

    @Override
    public void close() {
        log.journal().keep();
        log.close();
    }
}
