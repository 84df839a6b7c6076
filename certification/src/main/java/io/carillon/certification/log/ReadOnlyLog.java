// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.carillon.group.Check;
import io.carillon.group.LogEntry;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.TreeMap;
import javax.crypto.SecretKey;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the segments of a log that another process writes, up to a {@link LogExtent}. It ignores the index files, because these also
 * describe entries that are not stable yet. A {@link NoSuchFileException} says that the owner has purged an entry. For one thread.
 */
public final class ReadOnlyLog implements Closeable {
    private static final int SCAN_LENGTH = 32 << 10;
    /** So many segments keep their offsets in memory. */
    private static final int LOADED_MAX = 3;

    private final GenerationFiles files;
    private final SequencedMap<Long, Segment> loaded = new LinkedHashMap<>();
    private final SegmentReader reader = new SegmentReader();
    private final ByteBuffer scanned = ByteBuffer.allocate(SCAN_LENGTH);
    private final UnsafeBuffer headers = new UnsafeBuffer(scanned);
    private final Map<Integer, SecretKey> keys = new HashMap<>();
    private final ExpandableArrayBuffer clear = new ExpandableArrayBuffer();
    private NavigableMap<Long, Path> paths = new TreeMap<>();
    private LogExtent extent;
    private @Nullable Segment current;
    private @Nullable PayloadCipher cipher;
    private int offset;

    public ReadOnlyLog(final Storage storage, final Path stateDirectory, final LogExtent extent) {
        files = new GenerationFiles(storage, stateDirectory.resolve(WriteSetLog.DIRECTORY), extent.generation(), Segment.SUFFIX);
        this.extent = extent;
    }

    /** Continues with a later extent. Throws if the entries that were read may not be the log's any more. */
    public void extendTo(final LogExtent later) throws IOException {
        if (later.edition() != extent.edition()) {
            throw new IOException("the node has restarted, or has taken another history, while its log in " + files.directory()
                + " was read. Try again");
        }
        if (later.endIndex() >= extent.endIndex()) {
            extent = later;
        }
    }

    /** Checks the entry {@code index}, and sets {@code into} to it. The payload is not usable before {@link #readPayload}. */
    public void readHeader(final long index, final LogEntry into) throws IOException {
        final Segment segment = current != null && current.holds(index) ? current : segmentOf(index);
        try {
            offset = reader.read(segment, index);
        } catch (final NoSuchFileException purged) {
            throw purged;
        } catch (final IOException e) {
            throw damaged(segment.path, "entry " + index + " (" + e.getMessage() + ")");
        }
        EntryLayout.decode(reader.buffer(), offset, into);
        if (into.epoch > extent.endEpoch()) {
            throw new IOException("the node has replaced entry " + index + " in " + segment.path + " while it was read. Try again");
        }
    }

    /** Gives {@code into}, which was read last, up to {@code lengthMax} bytes of its payload in clear. Returns the whole length. */
    public int readPayload(final LogEntry into, final int lengthMax) throws IOException {
        final Segment segment = Objects.requireNonNull(current);
        final DirectBuffer stored = reader.buffer();
        final int length = EntryLayout.payloadLength(stored, offset) - (segment.isEncrypted() ? PayloadCipher.OVERHEAD : 0);
        final int wanted = Math.min(length, lengthMax);
        if (segment.isEncrypted()) {
            if (cipher == null) {
                cipher = new PayloadCipher();
            }
            cipher.decrypt(keyOf(segment), stored, offset + EntryLayout.HEADER_LENGTH, wanted + PayloadCipher.OVERHEAD, clear, 0);
            into.payload.wrap(clear, 0, wanted);
        } else {
            into.payload.wrap(stored, offset + EntryLayout.HEADER_LENGTH, wanted);
        }
        return length;
    }

    /** The same with the whole payload. */
    public void readPayload(final LogEntry into) throws IOException {
        readPayload(into, Integer.MAX_VALUE);
    }

    /** The index of the entry that took {@code seqno}, which is within the extent. */
    public long indexOfSeqno(final long seqno) throws IOException {
        for (final Path path : listed().descendingMap().values()) {
            final Segment segment = open(path);
            if (segment.baseSeqno < seqno) {
                return search(segmentOf(segment.baseIndex + 1), seqno);
            }
        }
        throw new NoSuchFileException(files.directory().toString(), null, "no segment has seqno " + seqno);
    }

    private long search(final Segment segment, final long seqno) throws IOException {
        final LogEntry entry = new LogEntry();
        long low = segment.baseIndex + 1;
        long high = segment.lastIndex();
        while (low < high) {
            final long middle = (low + high) >>> 1;
            if (reader.seqnoOf(segment, middle) < seqno) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        readHeader(low, entry);
        if (entry.seqno != seqno || !entry.kind.counts()) {
            throw damaged(segment.path, "seqno " + seqno);
        }
        return low;
    }

    private NavigableMap<Long, Path> listed() throws IOException {
        if (!paths.containsKey(extent.lastBaseIndex())) {
            paths = new TreeMap<>(files.list().headMap(extent.lastBaseIndex(), true));
        }
        return paths;
    }

    private Segment segmentOf(final long index) throws IOException {
        Check.that(index <= extent.endIndex(), "read beyond the stable entries: index, end", index, extent.endIndex());
        final Map.Entry<Long, Path> named = listed().lowerEntry(index);
        if (named == null) {
            throw new NoSuchFileException(files.directory().toString(), null, "no segment has entry " + index);
        }
        final Segment known = loaded.get(named.getKey());
        final Segment segment = known != null ? known : open(named.getValue());
        if (segment != current) {
            close(); // An open file would keep its room on the disk after it is purged.
            current = segment;
        }
        loaded.putLast(segment.baseIndex, segment);
        if (loaded.size() > LOADED_MAX) {
            loaded.pollFirstEntry();
        }
        scan(segment, Objects.requireNonNullElse(paths.higherKey(segment.baseIndex), extent.endIndex()));
        if (!segment.holds(index)) {
            if (!files.storage().exists(segment.path)) {
                throw new NoSuchFileException(segment.path.toString());
            }
            throw damaged(segment.path, "entry " + (segment.lastIndex() + 1) + " at byte " + segment.end);
        }
        return segment;
    }

    private Segment open(final Path path) throws IOException {
        final Segment segment = Segment.open(files.storage(), path);
        if (segment == null) {
            throw damaged(path, "the header");
        }
        segment.sealed = true; // A sealed segment opens its file for reading only.
        return segment;
    }

    /** Finds the offsets up to {@code lastIndex}, as far as the headers form a chain. An entry's own checksum is tested when it is read. */
    private void scan(final Segment segment, final long lastIndex) throws IOException {
        int start = segment.end;
        scanned.clear();
        while (segment.lastIndex() < lastIndex) {
            if (segment.end - start + EntryLayout.HEADER_LENGTH > scanned.position()) {
                start = segment.end;
                Segment.readFully(segment.channel(), scanned.clear(), start);
            }
            final int at = segment.end - start;
            final int length = EntryLayout.payloadLength(headers, at);
            if (at + EntryLayout.HEADER_LENGTH > scanned.position() || length < 0 || length > EntryLayout.PAYLOAD_MAX
                || headers.getLong(at + EntryLayout.INDEX_OFFSET, LITTLE_ENDIAN) != segment.lastIndex() + 1
                || headers.getInt(at + EntryLayout.PREVIOUS_CRC_OFFSET, LITTLE_ENDIAN) != segment.lastCrc) {
                return;
            }
            segment.append(EntryLayout.entryLength(length), headers.getInt(at + EntryLayout.CRC_OFFSET, LITTLE_ENDIAN),
                headers.getLong(at + EntryLayout.SEQNO_OFFSET, LITTLE_ENDIAN),
                headers.getLong(at + EntryLayout.EPOCH_OFFSET, LITTLE_ENDIAN));
            segment.written = segment.end;
        }
    }

    private SecretKey keyOf(final Segment segment) throws IOException {
        final String digits = extent.keys().get(segment.keyId);
        if (digits == null) {
            throw new NoSuchFileException(segment.path.toString(), null, "the node has given up the key " + LogKey.nameOf(segment.keyId));
        }
        return keys.computeIfAbsent(segment.keyId, id -> ChaCha20.key(HexFormat.of().parseHex(digits)));
    }

    static IOException damaged(final Path file, final String what) {
        return new IOException("the log is damaged in " + file + ": " + what + " is not readable. Check the disk, and use another node");
    }

    /** Closes the open file. A later read opens it again. */
    @Override
    public void close() throws IOException {
        if (current != null) {
            current.close();
        }
    }
}
