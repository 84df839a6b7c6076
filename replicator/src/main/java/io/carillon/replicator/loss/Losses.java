// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.loss;

import io.carillon.certification.CertifierConfig;
import io.carillon.certification.log.LogKey;
import io.carillon.certification.log.Storage;
import io.carillon.certification.log.VerdictFile;
import io.carillon.group.LossListener;
import io.carillon.group.RingLog;
import io.carillon.wsrep.Gtid;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a node does when acknowledged commits may be lost: it saves the write sets that it has, logs an error, and keeps a report until an
 * operator confirms it. The errors begin with Galera's phrases for these events, which tools and MariaDB's tests know.
 *
 * <p><b>Threading:</b> the engine's thread.
 */
public final class Losses implements LossListener {
    private static final Logger LOG = LoggerFactory.getLogger(Losses.class);

    private final RingLog log;
    private final LossReports reports;
    private final SavedWriteSets saved;

    /** Reads the reports in the state directory {@code directory}. Throws {@link UncheckedIOException}. */
    public Losses(final Storage storage, final Path directory, final RingLog log, final CertifierConfig config) {
        this.log = log;
        reports = new LossReports(storage, directory);
        saved = new SavedWriteSets(storage, directory, log, config);
        reports.all().forEach(report -> LOG.info("Not confirmed since {}: {}", report.time(), report.text()));
    }

    /** Sets where the node keeps its verdicts. An arbitrator keeps none. */
    public void verdictFile(final VerdictFile file) {
        saved.verdictFile(file);
    }

    /** Sets the key with which write sets are saved; null: they are saved in clear. */
    public void key(final @Nullable LogKey key) {
        saved.key(key);
    }

    public LossReports reports() {
        return reports;
    }

    @Override
    public void abandoning(final long afterSeqno, final long stableSeqno, final String why) {
        final String purged = afterSeqno >= log.baseSeqno() ? ""
            : ". The log had purged seqnos " + (afterSeqno + 1) + " to " + log.baseSeqno() + ", which are not saved";
        saved.save(afterSeqno, stableSeqno, files -> reportGap("this node has write sets that the group lacks (" + why + "). Saved: "
            + files + purged + ". Read them with " + saved.reader("mariadb-binlog")));
    }

    @Override
    public void settingAside(final long afterSeqno, final long stableSeqno) {
        saved.save(afterSeqno, stableSeqno, files -> LOG.info("The log is replaced. Saved: {}", files));
    }

    @Override
    public void serverAhead(final long loggedSeqno, final long appliedSeqno) {
        reportGap("this node's server has applied up to seqno " + appliedSeqno + ", and the group may lack what follows seqno "
            + loggedSeqno + ". The log has lost these write sets, so they cannot be saved");
    }

    @Override
    public void superseded(final Gtid data, final UUID group) {
        reportGap("a snapshot of cluster " + group + " replaces this node's databases, which were at " + data + " in another history");
    }

    @Override
    public void diverged(final String name, final long forkSeqno) {
        reportGap("the histories of " + name + " and this node have diverged after seqno " + forkSeqno + ", probably because a node was"
            + " started from an old copy of its state. They are not mixed. If the nodes stay apart, choose a side: stop the nodes whose"
            + " data you give up, remove their grastate.dat, and start them; they save their write sets. If the side that you keep is not"
            + " primary, run 'carillon bootstrap --force' there instead");
    }

    /** The server is about to skip the write set {@code seqno}, for which a client has had its OK. */
    public void skipping(final long seqno) {
        String where;
        try {
            where = "Saved in " + saved.saveCommitted(seqno) + ". Read it with " + saved.reader("mysqlbinlog");
        } catch (final UncheckedIOException e) {
            // The majority skips it, often for lack of room. To stop here would cost the cluster, and bring no transaction back.
            where = "It could not be saved: " + e.getMessage();
        }
        final String text = "write set " + seqno + " was committed, but most nodes could not apply it, and the cluster has skipped it. "
            + where;
        if (reports.add(text)) {
            LOG.error("A commit is lost: {}. Confirm with: carillon confirm-loss", LossReports.oneLine(text));
        }
    }

    private void reportGap(final String text) {
        if (reports.add(text)) {
            LOG.error("Gap in state sequence. Need state transfer. Commits may be lost: {}. Confirm with: carillon confirm-loss",
                LossReports.oneLine(text));
        }
    }

    @Override
    public void mayHaveLost(final long seqno, final String reason) {
        final String text = "the group continues after seqno " + seqno + " (" + reason + "), and later commits may have been acknowledged";
        if (reports.add(text)) {
            LOG.error("Quorum: No node with complete state. Commits may be lost: {}. Confirm with: carillon confirm-loss",
                LossReports.oneLine(text));
        }
    }
}
