// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

import io.carillon.certification.WriteSetBuilder;
import io.carillon.wsrep.KeyType;
import io.carillon.wsrep.WriteSetFlags;
import io.carillon.wsrep.WriteSetLayout;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A transaction: sees the store as it was when it began, and its own changes. Of two that overlap and change the same key
 * one fails; with {@link Isolation#SERIALIZABLE} also one that read, or looked for, what another one changed.
 *
 * <p>Every method throws {@link StoreException} if the node cannot go on with it.
 *
 * <p><b>Threading:</b> one thread at a time.
 */
public final class StoreTransaction implements AutoCloseable {
    /** What a transaction is kept apart from. */
    public enum Isolation {
        /** Two that read what the other one changes may both commit. */
        SNAPSHOT,
        /** All is as if they had run one after the other. */
        SERIALIZABLE
    }

    static final int PIECE_LENGTH = 128 << 10;
    private static final byte[] SPACE = "store".getBytes(StandardCharsets.UTF_8);
    private static final byte ROW = 'r';
    private static final byte RANGE = 's';
    /** Ranges are told apart by so many bytes, and multiples of it, that their keys have in common. */
    private static final int RANGE_STEP = 2;
    private static final int RANGE_MAX = 8;

    private final Store store;
    private final StoreData.State state;
    private final Isolation isolation;
    private final long lastSeen;
    private final WriteSetBuilder writeSet = new WriteSetBuilder();
    private final NavigableMap<byte[], Optional<byte[]>> changes = new TreeMap<>(Arrays::compareUnsigned);
    private boolean open = true;

    StoreTransaction(final Store store, final StoreData.State state, final Isolation isolation) {
        this.store = store;
        this.state = state;
        this.isolation = isolation;
        lastSeen = state.position().seqno();
        writeSet.begin(WriteSetFlags.TRX_START | WriteSetFlags.TRX_END | WriteSetFlags.UNSHIELDED).lastSeen(lastSeen);
    }

    /** The value of {@code key}, or null. Arrays belong to the caller, here and elsewhere. */
    public byte[] get(final String table, final byte[] key) {
        requireOpen();
        final byte[] whole = StoreKey.of(StoreKey.prefix(table), key);
        if (isolation == Isolation.SERIALIZABLE) {
            writeSet.key(KeyType.SHARED, SPACE, name(table), marked(ROW, key, key.length));
        }
        final Optional<byte[]> own = changes.get(whole);
        return own == null ? state.get(whole) : own.map(byte[]::clone).orElse(null);
    }

    /** Sets the value of {@code key}. */
    public void put(final String table, final byte[] key, final byte[] value) {
        change(table, key, Optional.of(value.clone()));
    }

    /** Removes {@code key}, if it is there. */
    public void delete(final String table, final byte[] key) {
        change(table, key, Optional.empty());
    }

    private void change(final String table, final byte[] key, final Optional<byte[]> value) {
        requireOpen();
        changes.put(StoreKey.of(StoreKey.prefix(table), key), value);
        writeSet.key(KeyType.EXCLUSIVE, SPACE, name(table), marked(ROW, key, key.length));
        for (int length = 0; length <= Math.min(key.length, RANGE_MAX); length += RANGE_STEP) {
            writeSet.key(KeyType.REFERENCE, SPACE, name(table), marked(RANGE, key, length));
        }
    }

    /** All keys of a table from {@code first} to {@code last}, both included, with their values, in order of their bytes. */
    public NavigableMap<byte[], byte[]> scan(final String table, final byte[] first, final byte[] last) {
        requireOpen();
        if (isolation == Isolation.SERIALIZABLE) {
            // Who changes anything in the smallest range that holds both marks it, too.
            final int mismatch = Arrays.mismatch(first, last);
            final int common = Math.min(mismatch < 0 ? first.length : mismatch, RANGE_MAX);
            writeSet.key(KeyType.EXCLUSIVE, SPACE, name(table), marked(RANGE, first, common - common % RANGE_STEP));
        }
        final byte[] prefix = StoreKey.prefix(table);
        final byte[] begin = StoreKey.of(prefix, first);
        final byte[] end = StoreKey.of(prefix, Arrays.copyOf(last, last.length + 1)); // the first key behind the last one
        final NavigableMap<byte[], byte[]> found = new TreeMap<>(Arrays::compareUnsigned);
        if (Arrays.compareUnsigned(begin, end) >= 0) {
            return found;
        }
        state.scan(begin, end, (key, value) -> found.put(Arrays.copyOfRange(key, prefix.length, key.length), value));
        changes.subMap(begin, end).forEach((key, value) -> {
            final byte[] own = Arrays.copyOfRange(key, prefix.length, key.length);
            value.ifPresentOrElse(present -> found.put(own, present.clone()), () -> found.remove(own));
        });
        return found;
    }

    /**
     * Ends the transaction; returns when a majority of the nodes has its changes, and this one sees them. One that changed
     * nothing asks nobody: it saw one state.
     */
    public void commit() {
        requireOpen();
        if (changes.isEmpty()) {
            close();
            return;
        }
        final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
        int length = 0;
        for (final var change : changes.entrySet()) {
            length = StoreChanges.put(buffer, length, change.getKey(), change.getValue().orElse(null));
        }
        final byte[] data = new byte[length];
        buffer.getBytes(0, data);
        close();
        final int whole = writeSet.data(buffer, 0, length).build();
        final CompletableFuture<Void> answer = new CompletableFuture<>();
        store.commit(state, writeSet.buffer(), whole, header(whole), data, answer);
        try {
            answer.join();
        } catch (final CompletionException e) {
            throw e.getCause() instanceof StoreException refused ? refused : e;
        }
    }

    /** The header of a write set that travels in pieces; null if it does not. */
    private UnsafeBuffer header(final int whole) {
        if (whole - WriteSetLayout.HEADER_LENGTH <= WriteSetLayout.INLINE_LENGTH_MAX) {
            return null;
        }
        final UnsafeBuffer header = new UnsafeBuffer(new byte[WriteSetLayout.HEADER_LENGTH]);
        writeSet.header((whole - WriteSetLayout.HEADER_LENGTH + PIECE_LENGTH - 1) / PIECE_LENGTH);
        header.putBytes(0, writeSet.buffer(), 0, WriteSetLayout.HEADER_LENGTH);
        return header;
    }

    private static byte[] name(final String table) {
        return table.getBytes(StandardCharsets.UTF_8);
    }

    /** The first {@code length} bytes of a key, behind a mark of what they stand for. */
    private static byte[] marked(final byte mark, final byte[] key, final int length) {
        final byte[] marked = new byte[length + 1];
        marked[0] = mark;
        System.arraycopy(key, 0, marked, 1, length);
        return marked;
    }

    private void requireOpen() {
        if (!open) {
            throw new IllegalStateException("the transaction has ended");
        }
    }

    /** Gives up what was not committed. */
    @Override
    public void close() {
        if (open) {
            open = false;
            state.close();
        }
    }
}
