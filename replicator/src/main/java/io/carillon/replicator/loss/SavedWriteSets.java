// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.loss;

import io.carillon.certification.CertifierConfig;
import io.carillon.certification.VerdictWindow;
import io.carillon.certification.log.LogKey;
import io.carillon.certification.log.Storage;
import io.carillon.certification.log.VerdictFile;
import io.carillon.group.LogEntry;
import io.carillon.group.RingLog;
import io.carillon.sst.VerdictRecovery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Saves the end of the log as binary logs in the folder {@code saved} (docs/recover.md). Write sets that failed certification are left out.
 * One file has the transactions that certainly committed. A second one has those that are not known to be stable, and those whose verdicts
 * are computed again from a log that lacks its beginning.
 *
 * <p><b>Threading:</b> the engine's thread, which does nothing else meanwhile.
 */
final class SavedWriteSets {
    private final Storage storage;
    private final Path stateDirectory;
    private final Path directory;
    private final RingLog log;
    private final CertifierConfig config;
    private @Nullable VerdictFile verdictFile;
    private @Nullable LogKey key;

    SavedWriteSets(final Storage storage, final Path stateDirectory, final RingLog log, final CertifierConfig config) {
        this.storage = storage;
        this.stateDirectory = stateDirectory;
        this.directory = stateDirectory.resolve("saved");
        this.log = log;
        this.config = config;
    }

    void verdictFile(final VerdictFile file) {
        verdictFile = file;
    }

    void key(final @Nullable LogKey newKey) {
        key = newKey;
    }

    /** The command that shows a file with {@code program}, which reads binary logs. */
    String reader(final String program) {
        return key == null ? program + " -v" : "carillon decrypt FILE | " + program + " -v -";
    }

    private String suffix() {
        return key == null ? ".binlog" : ".binlog.encrypted";
    }

    /**
     * Saves the transactions after {@code afterSeqno}, unless that was done before. If there are any, {@code saved} is told how many are in
     * which file, before the files get their names: after a crash in between, all is done again.
     *
     * @param stableSeqno up to which the entries are known to be stable.
     */
    void save(final long afterSeqno, final long stableSeqno, final Consumer<String> saved) {
        final long after = Math.max(afterSeqno, log.baseSeqno());
        if (after >= log.endSeqno()) {
            return;
        }
        final String name = (after + 1) + "-" + log.endSeqno() + "-" + fingerprint(log.endSeqno());
        final Path committedPath = directory.resolve(name + suffix());
        final Path uncertainPath = directory.resolve(name + ".uncertain" + suffix());
        if ((storage.exists(committedPath) || storage.exists(uncertainPath)) && !storage.exists(BinlogFile.draftOf(uncertainPath))) {
            return;
        }
        try {
            storage.createDirectories(directory);
            try (BinlogFile committed = new BinlogFile(storage, committedPath, key);
                BinlogFile uncertain = new BinlogFile(storage, uncertainPath, key)) {
                write(after, stableSeqno, committed, uncertain);
                committed.force();
                uncertain.force();
                if (committed.transactions() + uncertain.transactions() > 0) {
                    saved.accept(describe(committed, committedPath, uncertain, uncertainPath));
                }
                committed.publish();
                uncertain.publish();
            }
            storage.forceDirectory(directory);
            storage.forceDirectory(stateDirectory);
        } catch (final IOException e) {
            throw cannotSave(e);
        } catch (final UncheckedIOException e) {
            throw cannotSave(Objects.requireNonNull(e.getCause()));
        }
    }

    /** Saves the one transaction {@code seqno}, which is known to have committed. Gives the file. Throws {@link UncheckedIOException}. */
    Path saveCommitted(final long seqno) {
        final Path path = directory.resolve(seqno + "-" + seqno + "-" + fingerprint(seqno) + suffix());
        final VerdictWindow verdict = new VerdictWindow(config.window());
        verdict.reset(seqno - 1);
        verdict.add(seqno, true);
        try {
            storage.createDirectories(directory);
            try (BinlogFile file = new BinlogFile(storage, path, key)) {
                // The fragments of a large write set begin less than a window before it.
                replay(verdict, Math.max(log.baseSeqno(), seqno - config.window()), seqno, at -> at == seqno ? file : null);
                file.force();
                file.publish();
            }
            storage.forceDirectory(directory);
            storage.forceDirectory(stateDirectory);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        return path;
    }

    private UncheckedIOException cannotSave(final IOException cause) {
        return new UncheckedIOException("cannot save the write sets that the group lacks in " + directory + ": " + cause.getMessage()
            + ". The node keeps its log and does not join. Make room there, and start it again", cause);
    }

    private static String describe(final BinlogFile committed, final Path committedPath, final BinlogFile uncertain,
        final Path uncertainPath) {
        final StringJoiner said = new StringJoiner(", and ");
        if (committed.transactions() > 0) {
            said.add(count(committed) + " that committed in " + committedPath);
        }
        if (uncertain.transactions() > 0) {
            said.add(count(uncertain) + " that may have committed in " + uncertainPath);
        }
        return said.toString();
    }

    private static String count(final BinlogFile file) {
        return file.transactions() + (file.transactions() == 1 ? " transaction" : " transactions");
    }

    /** Tells this end of the log from that of another history with the same seqnos. */
    private String fingerprint(final long lastSeqno) {
        final LogEntry entry = new LogEntry();
        final CRC32 checksum = new CRC32();
        if (log.read(log.indexOfSeqno(lastSeqno), entry)) {
            final byte[] payload = new byte[entry.payload.capacity()];
            entry.payload.getBytes(0, payload);
            checksum.update(payload);
        }
        return HexFormat.of().toHexDigits((int) checksum.getValue());
    }

    private void write(final long after, final long stableSeqno, final BinlogFile committed, final BinlogFile uncertain)
        throws IOException {
        final VerdictWindow kept = keptVerdicts();
        // The node has certified only stable entries.
        final long stable = Math.max(stableSeqno, kept == null ? -1 : kept.position());
        final boolean beginsWithHistory = log.epochAt(log.baseIndex()) == 0;
        if (kept == null || beginsWithHistory && after + 1 < kept.first()) {
            replay(null, log.baseSeqno(), log.endSeqno(),
                seqno -> seqno <= after ? null : beginsWithHistory && seqno <= stable ? committed : uncertain);
            return;
        }
        if (after + 1 < kept.first()) {
            replay(null, log.baseSeqno(), kept.first() - 1, seqno -> seqno <= after ? null : uncertain);
        }
        replay(kept, Math.max(log.baseSeqno(), kept.position() - 2L * config.window()), log.endSeqno(),
            seqno -> seqno <= after ? null : seqno <= stable ? committed : uncertain);
    }

    private void replay(final @Nullable VerdictWindow verdicts, final long from, final long last,
        final LongFunction<@Nullable BinlogFile> files) throws IOException {
        try (TransactionWriter writer = new TransactionWriter(files, stateDirectory)) {
            LogReplay.run(log, config, verdicts, from, last, writer);
        }
    }

    /** The verdicts in the node's file, if they are of this log and it reaches back as far as they need; else null. */
    private @Nullable VerdictWindow keptVerdicts() {
        final VerdictWindow kept = new VerdictWindow(config.window());
        final boolean isOfLog = verdictFile != null && verdictFile.load(kept) && kept.position() >= 0 && verdictFile.epoch() >= 0
            && verdictFile.epoch() == VerdictRecovery.epochAt(log, kept.position());
        return isOfLog && log.baseSeqno() <= Math.max(0, kept.position() - 2L * config.window()) ? kept : null;
    }
}
