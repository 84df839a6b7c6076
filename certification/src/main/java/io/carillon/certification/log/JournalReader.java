// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads a {@link VerdictJournal} from another process, by ascending seqnos. The caller asks only for seqnos that the owner has written.
 * A {@link NoSuchFileException} says that the owner has deleted the verdicts. For one thread.
 */
public final class JournalReader implements Closeable {
    private final GenerationFiles files;
    private @Nullable FileChannel file;
    private @Nullable JournalBlock block;
    private @Nullable LoggedView view;
    /** The first seqno of the open file. */
    private long fileSeqno;
    private long position;

    public JournalReader(final Storage storage, final Path stateDirectory, final LogExtent extent) {
        files = new GenerationFiles(storage, stateDirectory.resolve(WriteSetLog.DIRECTORY), extent.generation(), VerdictJournal.SUFFIX);
    }

    /** {@link VerdictJournal#LOST}, or how far back the seqno is on which {@code seqno} depends. */
    public int distanceOf(final long seqno) throws IOException {
        final JournalBlock found = advanceTo(seqno);
        return found.distances().get((int) (seqno - found.firstSeqno()));
    }

    /** The view that is in force at {@code seqno}. */
    public LoggedView viewAt(final long seqno) throws IOException {
        advanceTo(seqno);
        return Objects.requireNonNull(view, "the first block of a file has the view");
    }

    private JournalBlock advanceTo(final long seqno) throws IOException {
        JournalBlock found = block != null ? block : read(Objects.requireNonNullElse(files.list().floorKey(seqno), seqno));
        while (found.lastSeqno() < seqno) {
            found = read(found.lastSeqno() + 1);
        }
        return found;
    }

    private JournalBlock read(final long firstSeqno) throws IOException {
        if (file == null || position == file.size()) {
            close();
            file = files.storage().open(files.pathOf(firstSeqno), StandardOpenOption.READ);
            fileSeqno = firstSeqno;
            position = 0;
        }
        final JournalBlock next = JournalBlock.read(file, position, firstSeqno);
        if (next == null) {
            throw ReadOnlyLog.damaged(files.pathOf(fileSeqno), "the verdict of seqno " + firstSeqno + " at byte " + position);
        }
        position += next.length();
        view = next.view() == null ? view : next.view();
        block = next;
        return next;
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
            file = null;
        }
    }
}
