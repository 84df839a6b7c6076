// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.log;

import io.carillon.backup.feed.FeedGapException;
import io.carillon.backup.feed.FeedSupply;
import io.carillon.backup.feed.RecordReader;
import io.carillon.replicator.LogReach;
import io.carillon.sidecar.admin.AdminSocket;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The log of a running node. The sidecar only says how far the log may be read, and this process reads the files itself. That needs the
 * rights of the server's user, or of root. Each call asks the sidecar anew.
 *
 * <p><b>Threading:</b> any thread.
 */
public final class NodeLog implements FeedSupply {
    /** Asks the node how far its log may be read. */
    @FunctionalInterface
    interface Inquiry {
        LogReach ask() throws IOException;
    }

    private final Path stateDirectory;
    private final Inquiry inquiry;
    private final SkipRecords skips;
    private volatile LogReach latest;

    NodeLog(final Path stateDirectory, final Inquiry inquiry) throws IOException {
        this.stateDirectory = stateDirectory;
        this.inquiry = inquiry;
        skips = new SkipRecords(stateDirectory);
        latest = inquiry.ask();
    }

    /** Throws {@link IOException} if no node runs with this state directory, or if it has not joined its cluster. */
    public static NodeLog open(final Path stateDirectory) throws IOException {
        return new NodeLog(stateDirectory, new SidecarInquiry(AdminSocket.of(stateDirectory)));
    }

    /** The node's server has committed nothing after this seqno. On MySQL {@link #lastSeqno} follows it within about a second. */
    public long certifiedSeqno() throws IOException {
        return ask().certifiedSeqno();
    }

    @Override
    public long firstSeqno() throws IOException {
        return ask().firstSeqno();
    }

    /** It is {@code firstSeqno() - 1} if nothing can be read. */
    @Override
    public long lastSeqno() throws IOException {
        final LogReach reach = ask();
        return Math.max(reach.settledSeqno(), reach.firstSeqno() - 1);
    }

    /** Also takes a seqno that is certified and not settled yet. The reader then has no record at first. */
    @Override
    public RecordReader read(final long seqno) throws IOException {
        final LogReach reach = ask();
        if (seqno < reach.firstSeqno() || seqno > reach.journaledSeqno()) {
            throw new FeedGapException("the log in " + stateDirectory + " does not have seqno " + seqno + ". It has "
                + (reach.firstSeqno() > reach.journaledSeqno() ? "no readable seqno yet"
                : "the seqnos " + reach.firstSeqno() + " to " + reach.journaledSeqno()));
        }
        return NodeLogReader.open(this, reach, seqno);
    }

    synchronized LogReach ask() throws IOException {
        latest = inquiry.ask();
        return latest;
    }

    /** The last answer, whoever has asked. So a reader comes as far as {@link #lastSeqno} has said. */
    LogReach latest() {
        return latest;
    }

    Path stateDirectory() {
        return stateDirectory;
    }

    SkipRecords skips() {
        return skips;
    }
}
