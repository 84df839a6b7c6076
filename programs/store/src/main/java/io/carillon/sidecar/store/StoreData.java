// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

import io.carillon.wsrep.Gtid;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.UUID;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiConsumer;
import org.rocksdb.Checkpoint;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * The node's data on disk, with the position that it has reached: both change in one step. It is not synced to the disk,
 * as the node's log has what may be lost.
 *
 * <p><b>Threading:</b> any thread; {@link #apply} and {@link #replace} from one.
 */
final class StoreData implements AutoCloseable {
    /** RocksDB begins a file of messages at each start, and would keep a thousand. */
    private static final int LOGS_KEPT = 10;

    private final Path directory;
    /** The data from before a copy took its place, while that happens. */
    private final Path former;
    private final Options options;
    private final WriteOptions unsynced;
    private final ReadWriteLock lock = new ReentrantReadWriteLock();
    /** Null when closed, also after a copy that could not be put in its place. */
    private RocksDB database;
    /** How often the data was replaced: states from before can be read no more. */
    private volatile long generation;

    StoreData(final Path directory) {
        this.directory = directory;
        former = directory.resolveSibling(directory.getFileName() + ".former");
        loadLibrary(directory.toAbsolutePath().getParent());
        options = new Options().setCreateIfMissing(true).setKeepLogFileNum(LOGS_KEPT); // of the library
        unsynced = new WriteOptions();
        try {
            undoReplacement();
            open();
        } catch (final RuntimeException e) {
            close();
            throw e;
        }
    }

    /** From a file that the next start writes again: with the temporary files, each process that is killed would leave one. */
    private static void loadLibrary(final Path directory) {
        try {
            Files.createDirectories(directory);
            NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot write RocksDB's library to " + directory + ": " + e.getMessage(), e);
        }
        RocksDB.loadLibrary();
    }

    /** Of a process that was killed in the middle of it. */
    private void undoReplacement() {
        try {
            if (Files.exists(former) && !Files.exists(directory)) {
                Files.move(former, directory);
            }
            StoreFiles.delete(former);
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot restore " + former + ": " + e.getMessage(), e);
        }
    }

    private void open() {
        try {
            Files.createDirectories(directory);
            database = RocksDB.open(options, directory.toString());
        } catch (final RocksDBException e) {
            throw unusable(e);
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot create " + directory + ": " + e.getMessage(), e);
        }
    }

    private RuntimeException unusable(final RocksDBException e) {
        final String what = "the data in " + directory + " cannot be used: " + e.getMessage();
        final boolean isDisk = e.getStatus() != null && e.getStatus().getCode() == Status.Code.IOError;
        return isDisk ? new UncheckedIOException(what, new IOException(e)) : new IllegalStateException(what, e);
    }

    /** Tells whether it never had a position. */
    boolean isNew() {
        try (State state = new State()) {
            return state.get(StoreKey.POSITION) == null;
        }
    }

    /** How far the data has come. */
    Gtid position() {
        try (State state = new State()) {
            return state.position();
        }
    }

    /** Makes the changes of {@code batch} and the new position one. */
    void apply(final WriteBatch batch, final Gtid position) {
        whileOpen(() -> {
            batch.put(StoreKey.POSITION, ByteBuffer.allocate(3 * Long.BYTES).putLong(position.uuid().getMostSignificantBits())
                .putLong(position.uuid().getLeastSignificantBits()).putLong(position.seqno()).array());
            database.write(unsynced, batch);
            return null;
        });
    }

    /** Keeps a position that changed nothing else. */
    void keep(final Gtid position) {
        try (WriteBatch batch = new WriteBatch()) {
            apply(batch, position);
        }
    }

    /** A copy of the present state, mostly by links. */
    void copyTo(final Path copy) {
        whileOpen(() -> {
            try (Checkpoint checkpoint = Checkpoint.create(database)) {
                checkpoint.createCheckpoint(copy.toString());
            }
            return null;
        });
    }

    /** The native library does not notice that it is given something closed, and takes the process with it. */
    private <T> T whileOpen(final Use<T> use) {
        lock.readLock().lock();
        try {
            if (database == null) {
                throw new StoreException(StoreException.Reason.UNAVAILABLE, "the data in " + directory + " is closed");
            }
            return use.run();
        } catch (final RocksDBException e) {
            throw unusable(e);
        } finally {
            lock.readLock().unlock();
        }
    }

    /** Takes another node's copy instead of the own data. If it throws, the data is closed. */
    void replace(final Path copy) {
        lock.writeLock().lock();
        try {
            closeDatabase();
            Files.move(directory, former); // a database of which a part is gone would open no more
            Files.move(copy, directory);
            StoreFiles.delete(former);
            open();
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot replace " + directory + " with " + copy + ": " + e.getMessage(), e);
        } finally {
            lock.writeLock().unlock();
        }
    }

    private void closeDatabase() {
        generation++;
        if (database != null) {
            database.close();
            database = null;
        }
    }

    @Override
    public void close() {
        lock.writeLock().lock();
        try {
            closeDatabase();
            unsynced.close();
            options.close();
        } finally {
            lock.writeLock().unlock();
        }
    }

    /** The data as it was at one moment; to be closed. */
    final class State implements AutoCloseable {
        private final long seenGeneration;
        private final Snapshot snapshot;
        private final ReadOptions reading;

        public State() {
            lock.readLock().lock();
            try {
                seenGeneration = generation;
                snapshot = whileOpen(() -> database.getSnapshot());
                reading = new ReadOptions().setSnapshot(snapshot);
            } finally {
                lock.readLock().unlock();
            }
        }

        Gtid position() {
            final byte[] stored = get(StoreKey.POSITION);
            if (stored == null) {
                return Gtid.UNDEFINED;
            }
            final ByteBuffer fields = ByteBuffer.wrap(stored);
            return new Gtid(new UUID(fields.getLong(), fields.getLong()), fields.getLong());
        }

        /** The value of {@code key}, or null. */
        byte[] get(final byte[] key) {
            return read(() -> database.get(reading, key));
        }

        /** Gives {@code into} all keys from {@code first} on that are below {@code end}. */
        void scan(final byte[] first, final byte[] end, final BiConsumer<byte[], byte[]> into) {
            read(() -> {
                try (RocksIterator all = database.newIterator(reading)) {
                    for (all.seek(first); all.isValid() && Arrays.compareUnsigned(all.key(), end) < 0; all.next()) {
                        into.accept(all.key(), all.value());
                    }
                    all.status();
                }
                return null;
            });
        }

        /** Tells whether the node has other data now, perhaps of another history. */
        boolean isReplaced() {
            return seenGeneration != generation;
        }

        StoreException replaced() {
            return new StoreException(StoreException.Reason.UNAVAILABLE, "the node's data was replaced by a newer copy");
        }

        private <T> T read(final Use<T> what) {
            return whileOpen(() -> {
                if (isReplaced()) {
                    throw replaced();
                }
                return what.run();
            });
        }

        @Override
        public void close() {
            lock.readLock().lock();
            try {
                if (seenGeneration == generation) {
                    database.releaseSnapshot(snapshot);
                }
                reading.close();
            } finally {
                lock.readLock().unlock();
            }
        }
    }

    private interface Use<T> {
        T run() throws RocksDBException;
    }
}
