// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.loss;

import io.carillon.binlog.EventHeader;
import io.carillon.binlog.FramingEvents;
import io.carillon.certification.log.EncryptedFile;
import io.carillon.certification.log.LogKey;
import io.carillon.certification.log.LogKeys;
import io.carillon.replicator.AbsentApplication;
import io.carillon.wsrep.WriteSetFlags;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.LongFunction;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Takes a server's place in a replay of the log, and writes each transaction that commits to a binary log. The fragments of a streaming
 * transaction wait in a file without a name until its last one commits. That file is encrypted with a key that ends with it.
 */
final class TransactionWriter extends AbsentApplication implements Closeable {
    private record Transaction(UUID origin, long id) {
    }

    private record Fragments(FileChannel file, OutputStream out, LogKey key) implements Closeable {
        static Fragments in(final Path directory) throws IOException {
            final FileChannel file = FileChannel.open(Files.createTempFile(directory, "fragments", ".tmp"), StandardOpenOption.READ,
                StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
            final LogKey key = LogKey.random();
            return new Fragments(file, EncryptedFile.encrypting(new BufferedOutputStream(Channels.newOutputStream(file)), key), key);
        }

        void transferTo(final OutputStream target) throws IOException {
            out.flush();
            final InputStream in = Channels.newInputStream(file.position(0));
            final byte[] fileKey = EncryptedFile.fileKey(EncryptedFile.readHeader(in), new LogKeys(List.of(key), false));
            EncryptedFile.decrypting(in, fileKey).transferTo(target);
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }

    private final LongFunction<@Nullable BinlogFile> files;
    private final Path directory;
    private final Map<Transaction, Fragments> streaming = new HashMap<>();

    // The write set whose data is arriving.
    private OutputStream out = OutputStream.nullOutputStream();
    private @Nullable BinlogFile commitsIn;
    private boolean isDdl;
    private boolean areEvents;
    private long total;
    private long remaining;

    /** {@code files} gives the file for a transaction that commits at a seqno, or null if it is not wanted. */
    TransactionWriter(final LongFunction<@Nullable BinlogFile> files, final Path directory) {
        this.files = files;
        this.directory = directory;
    }

    @Override
    public void onWriteSet(final long seqno, final long dependsOn, final int flags, final boolean certified, final UUID origin,
        final long trxId, final long connectionId, final long dataLength, final DirectBuffer data, final int offset, final int length) {
        try {
            final Transaction transaction = new Transaction(origin, trxId);
            isDdl = (flags & WriteSetFlags.ISOLATION) != 0;
            if (!certified || (flags & WriteSetFlags.ROLLBACK) != 0) {
                forget(transaction);
                return;
            }
            if (isDdl || (flags & WriteSetFlags.TRX_END) != 0) {
                beginCommit(seqno, transaction);
            } else {
                commitsIn = null;
                out = fragmentsOf(transaction).out();
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        total = dataLength;
        remaining = dataLength;
        onWriteSetPart(data, offset, length);
    }

    private void beginCommit(final long seqno, final Transaction transaction) throws IOException {
        final BinlogFile file = files.apply(seqno);
        commitsIn = file;
        out = file == null ? OutputStream.nullOutputStream() : file.events();
        if (file != null) {
            file.begin(seqno, isDdl);
        }
        try (Fragments fragments = isDdl ? null : streaming.remove(transaction)) {
            if (fragments != null) {
                fragments.transferTo(out);
            }
        }
    }

    private Fragments fragmentsOf(final Transaction transaction) throws IOException {
        Fragments fragments = streaming.get(transaction);
        if (fragments == null) {
            fragments = Fragments.in(directory);
            streaming.put(transaction, fragments);
        }
        return fragments;
    }

    private void forget(final Transaction transaction) throws IOException {
        final Fragments fragments = streaming.remove(transaction);
        if (fragments != null) {
            fragments.close();
        }
    }

    @Override
    public void onWriteSetPart(final DirectBuffer data, final int offset, final int length) {
        if (remaining == total) {
            areEvents = EventHeader.areEvents(data, offset, length, total);
        }
        final byte[] bytes = new byte[length];
        data.getBytes(offset, bytes);
        remaining -= length;
        try {
            out.write(areEvents ? bytes : FramingEvents.asEvent(bytes));
            if (remaining == 0 && commitsIn != null) {
                commitsIn.commit(isDdl);
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        for (final Fragments fragments : streaming.values()) {
            fragments.close();
        }
    }
}
