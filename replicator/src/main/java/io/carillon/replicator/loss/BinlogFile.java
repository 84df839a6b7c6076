// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.loss;

import io.carillon.binlog.AnnotationMask;
import io.carillon.binlog.FramingEvents;
import io.carillon.certification.log.EncryptedFile;
import io.carillon.certification.log.LogKey;
import io.carillon.certification.log.Storage;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Writes transactions as a binary log that {@code mariadb-binlog} reads. A server's write set consists of binary log events already, so
 * this class adds only the file's header, and BEGIN and COMMIT. The file gets its name when it is complete.
 */
final class BinlogFile implements Closeable {
    private final Storage storage;
    private final Path path;
    private final FileChannel channel;
    private final OutputStream out;
    private long transactions;
    private boolean isPublished;

    /** With a {@code key} the file is an {@link EncryptedFile}. */
    BinlogFile(final Storage storage, final Path path, final @Nullable LogKey key) throws IOException {
        this.storage = storage;
        this.path = path;
        channel = storage.open(draftOf(path), StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.TRUNCATE_EXISTING);
        final OutputStream file = new BufferedOutputStream(Channels.newOutputStream(channel), 1 << 16);
        out = key == null ? file : EncryptedFile.encrypting(file, key);
        out.write(FramingEvents.magic());
        out.write(FramingEvents.formatDescription());
    }

    /** The name of the file {@code path} while it is written. */
    static Path draftOf(final Path path) {
        return path.resolveSibling(path.getFileName() + ".tmp");
    }

    /** Begins the transaction {@code seqno}; a DDL statement needs no BEGIN. */
    void begin(final long seqno, final boolean isDdl) throws IOException {
        out.write(FramingEvents.query((isDdl ? "DO 0" : "BEGIN") + " /* seqno " + seqno + " */"));
    }

    /** Where the events of the open transaction go. */
    OutputStream events() {
        return new AnnotationMask(out);
    }

    /** Ends the open transaction. A DDL statement brings a format description of its own, which must not hold for what follows. */
    void commit(final boolean isDdl) throws IOException {
        transactions++;
        if (isDdl) {
            out.write(FramingEvents.formatDescription());
        } else {
            out.write(FramingEvents.query("COMMIT"));
        }
    }

    long transactions() {
        return transactions;
    }

    /** Brings the content to the disk. */
    void force() throws IOException {
        out.flush();
        storage.force(channel, true);
    }

    /** Gives the file its name, unless it has no transaction. */
    void publish() throws IOException {
        if (transactions > 0) {
            storage.move(draftOf(path), path);
            isPublished = true;
        }
    }

    @Override
    public void close() throws IOException {
        channel.close();
        if (!isPublished) {
            storage.delete(draftOf(path));
        }
    }
}
