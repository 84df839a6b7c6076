// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.state;

import io.carillon.certification.log.DiskWorker;
import io.carillon.certification.log.NodeDirectory;
import io.carillon.certification.log.Storage;
import io.carillon.wsrep.text.Remedy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a restored data directory from a crashed one. Both lack write sets that the log has, but only the crashed one is to get them back.
 *
 * <p>The data directory and the node's state each have a stamp: an id, and a count that grows while the server commits. The stamp of the
 * data directory is forced to the disk before the state's is written, so no crash leaves it behind. A copy of the directory has an earlier
 * count, another node's directory has another id, and what mariabackup restores has no stamp.
 *
 * <p><b>Threading:</b> the engine's thread; {@link #advance} writes on a worker.
 */
public final class DataStamp implements AutoCloseable {
    /** Of the stamp in the node's state. */
    static final String NAME = "data.stamp";

    private static final Logger LOG = LoggerFactory.getLogger(DataStamp.class);
    private static final Pattern TEXT = Pattern.compile("([0-9a-f-]{36}) ([0-9]{18})\n");

    private record Stamp(String id, long count) {
        /** Null for a file that is missing or torn. */
        static @Nullable Stamp read(final Path file) throws IOException {
            final Matcher text = TEXT.matcher(Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "");
            return text.matches() ? new Stamp(text.group(1), Long.parseLong(text.group(2))) : null;
        }

        /** Always as long, so that it is written in place, also on a full disk. */
        ByteBuffer bytes() {
            return StandardCharsets.US_ASCII.encode(String.format(Locale.ROOT, "%s %018d\n", id, count));
        }

        boolean covers(final Stamp other) {
            return id.equals(other.id) && count >= other.count;
        }
    }

    private final Storage storage;
    private final Path inState;
    private final Path inData;
    private final DiskWorker worker;
    private final AtomicBoolean isDue = new AtomicBoolean();
    /** What this process last wrote to both places; null while the data directory is not known to be the node's. */
    private volatile @Nullable Stamp written;

    public DataStamp(final NodeDirectory state, final Path dataDirectory) {
        storage = state.storage();
        inState = state.path().resolve(NAME);
        inData = new DataDirectoryFiles(dataDirectory).own("stamp");
        worker = storage.worker("carillon-stamp");
    }

    /** Tells whether {@code one} is the same node's state as {@code other}, and was in use later. */
    static boolean isLater(final StateFiles one, final StateFiles other) throws IOException {
        final Stamp later = Stamp.read(one.file(Path.of(NAME)));
        final Stamp earlier = Stamp.read(other.file(Path.of(NAME)));
        return later != null && earlier != null && later.covers(earlier) && !later.equals(earlier);
    }

    public boolean isOf(final Path dataDirectory) {
        return dataDirectory.equals(inData.getParent());
    }

    /** Tells whether the node's state has no stamp. */
    boolean isMissing() {
        return !Files.exists(inState);
    }

    /** Tells whether the data directory was restored, replaced or emptied since the node last used it. */
    public boolean isReplaced() {
        worker.drain();
        try {
            final Stamp expected = Stamp.read(inState);
            final Stamp found = Stamp.read(inData);
            return expected != null && (found == null || !found.covers(expected));
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot read " + inData + " or " + inState + ": " + e.getMessage()
                + ". Give both files to the server's user", e);
        }
    }

    /** The data directory as it is now is the node's. */
    public void adopt() {
        worker.drain();
        try {
            final Stamp before = Stamp.read(inState);
            final Stamp found = Stamp.read(inData);
            final Stamp last = before == null ? new Stamp(UUID.randomUUID().toString(), 0)
                : found != null && found.covers(before) ? found : before;
            write(new Stamp(last.id, last.count + 1), true);
        } catch (final IOException e) {
            giveUp(e);
        }
    }

    /** The server has committed more, or has stopped: copies of the data directory that were made before are out of date. */
    public void advance() {
        if (written != null && isDue.compareAndSet(false, true)) {
            worker.submit(this::writeNext);
        }
    }

    /** Runs another write to the data directory on the stamp's worker, since a change of view must not wait for that disk. */
    void inBackground(final Runnable write) {
        worker.submit(write);
    }

    private void writeNext() {
        isDue.set(false);
        final Stamp last = written;
        try {
            // A sidecar that outlives its server must not vouch for what an operator puts there meanwhile.
            if (last != null && last.equals(Stamp.read(inData))) {
                write(new Stamp(last.id, last.count + 1), false);
            }
        } catch (final IOException e) {
            giveUp(e);
        }
    }

    private void write(final Stamp stamp, final boolean mayBeNew) throws IOException {
        try (FileChannel file = FileChannel.open(inData, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            put(stamp, file);
            file.force(false);
        }
        if (mayBeNew) {
            Storage.FILES.forceDirectory(inData.getParent());
        }
        try (FileChannel file = storage.open(inState, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            put(stamp, file);
            if (mayBeNew) { // a count that is lost with the power only makes a copy of the last seconds look like a crash
                file.force(false);
                storage.forceDirectory(inState.getParent());
            }
        }
        written = stamp;
    }

    private static void put(final Stamp stamp, final FileChannel file) throws IOException {
        final ByteBuffer bytes = stamp.bytes();
        while (bytes.hasRemaining()) {
            file.write(bytes, bytes.position());
        }
        file.truncate(bytes.limit());
    }

    /** Without a stamp in the state every data directory counts as crashed, so that no commit is dropped for a failed write here. */
    private void giveUp(final IOException cause) {
        written = null;
        LOG.warn("Cannot write the stamp of the data directory, {}: {}. Until its next start this node cannot tell a restored backup"
            + " from a crash", inData, Remedy.of(cause));
        try {
            storage.delete(inState);
        } catch (final IOException e) {
            LOG.info("{} cannot be removed either: {}", inState, e.toString());
        }
    }

    @Override
    public void close() {
        worker.close();
    }
}
