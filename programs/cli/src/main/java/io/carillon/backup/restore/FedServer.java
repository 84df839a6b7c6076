// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import io.carillon.backup.base.StoredCatalog;
import io.carillon.backup.feed.FeedGapException;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.service.cli.Terminal;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.View;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A server that applies what it is given. It keeps the restore's state true of the data at every moment. For the restore's thread. */
final class FedServer implements Closeable {
    /** A server without room waits for ever, or crashes. */
    private static final long FREE_BYTES_MIN = 8L << 20;
    private static final long CHECK_PERIOD_NS = Duration.ofSeconds(1).toNanos();

    private final RestoreDirectory directory;
    private final RestoreState state;
    private final LoneServer server;
    private final RestoreFeed feed;
    private final FeedNews news;
    private final RestoreSession sql;
    private long fed;
    private long missingBytes;
    private long toleratedVote = -1;
    private long checkedNs = System.nanoTime();
    /** False before the server is ready, within DDL, and after a failure. */
    private boolean isSound;

    FedServer(final RestoreDirectory directory, final RestoreState state, final ServerLaunch launch) throws IOException {
        this.directory = directory;
        this.state = state;
        server = new LoneServer(launch, directory.path());
        feed = new RestoreFeed(server.runtime().resolve(ServerLaunch.FEED_SOCKET));
        news = feed.news();
        sql = new RestoreSession(server.socket(), launch.isMySql());
    }

    /** Starts the server, and returns the seqno of its data. */
    long start() throws IOException {
        requireRoom();
        state.runtime = server.runtime().toString();
        directory.save(state);
        feed.listen();
        server.start(state, sql.initialStatements(), news::fail);
        await(() -> news.position().isPresent());
        final Gtid position = news.position().orElseThrow();
        if (!position.uuid().equals(state.branch().history()) || position.seqno() < state.floor) {
            throw new DataInDoubt("the server has found " + (position.isDefined() ? "its data at " + position : "no position of its data")
                + ", which should be " + new Gtid(state.branch().history(), state.floor) + " or later");
        }
        fed = position.seqno();
        return fed;
    }

    /** Gives the server the view that is in force at its position, and waits until it takes statements. */
    void admit(final View inForce) throws IOException {
        state.protocol = inForce.protocol();
        feed.admit(inForce);
        await(news::isReady);
        sql.connect();
        final Optional<String> table = state.phase == RestoreState.Phase.STOPPED ? Optional.empty() : sql.tableWithoutTransactions();
        if (table.isPresent()) {
            throw new DataInDoubt("the server was killed, and the table " + table.get() + " has no transactions");
        }
        compareBase();
        enter(RestoreState.Phase.APPLYING);
        isSound = true;
    }

    private void compareBase() throws IOException {
        final StoredCatalog catalog = new StoredCatalog(directory.path(), state.base().facts());
        if (catalog.exists() && !state.accepted.contains(state.base().facts().consistentSeqno())) {
            sql.requireEqual(catalog);
        }
        catalog.remove();
    }

    RestoreSession sql() {
        return sql;
    }

    LoneServer process() {
        return server;
    }

    /** The last seqno that the server was given whole. */
    long fed() {
        return missingBytes == 0 ? fed : fed - 1;
    }

    /** Gives the server a view, a write set or a part of one. */
    void give(final FeedRecord record) throws IOException {
        if (record.seqno() != fed() + 1 || record.isHead() != (missingBytes == 0)) {
            throw new FeedGapException("the archive has a gap: it continues seqno " + fed + " with seqno " + record.seqno());
        }
        fed = record.seqno();
        missingBytes = switch (record) {
            case FeedRecord.WriteSet head -> head.dataLength() - head.data().length;
            case FeedRecord.Part part -> missingBytes - part.data().length;
            default -> 0;
        };
        feed.add(record);
        if (feed.isBatchFull()) {
            send();
        }
    }

    void send() throws IOException {
        await(feed::canSend);
        feed.send();
    }

    /** Waits until the server has committed all that it was given. */
    void drain() throws IOException {
        send();
        feed.wantReleased(fed());
        await(() -> news.released() >= fed());
    }

    /** What follows until {@link #endChange} does not commit together with the position. */
    void beginChange() throws IOException {
        drain();
        isSound = false;
        if (state.phase != RestoreState.Phase.CHANGING) {
            enter(RestoreState.Phase.CHANGING);
        }
    }

    /** Before the DDL {@code seqno} is given: its failure is no failure of the server, and {@link #endChange} returns it. */
    void tolerateFailureOf(final long seqno) {
        toleratedVote = seqno;
    }

    /** The state is saved with the next check, so that a series of statements does not force it to the disk each time. */
    FeedNews.@Nullable ApplyFailure endChange() throws IOException {
        drain();
        final Optional<FeedNews.ApplyFailure> failure = news.vote();
        if (failure.isPresent()) {
            news.settleVotes(fed);
            directory.nameHistory(state.branch().history());
        }
        state.floor = fed;
        isSound = true;
        return failure.orElse(null);
    }

    private void await(final BooleanSupplier condition) throws IOException {
        try {
            boolean isDone;
            do {
                isDone = news.await(condition, Pulse.PERIOD);
                watch(); // afterwards, since MariaDB also releases a write set that has failed
            } while (!isDone);
        } catch (final InterruptedException e) {
            throw Pulse.interrupted();
        }
    }

    /** Throws if the server cannot go on. Once a second it saves how far the server is. */
    void watch() throws IOException {
        final boolean wasSound = isSound;
        isSound = false;
        requireNoFailure();
        if (System.nanoTime() - checkedNs > CHECK_PERIOD_NS) {
            checkedNs = System.nanoTime();
            requireRoom();
            if (wasSound && state.phase == RestoreState.Phase.CHANGING) {
                sql.flushRedoLog();
                enter(RestoreState.Phase.APPLYING);
            } else if (wasSound && state.position != news.released()) {
                enter(state.phase);
            }
        }
        isSound = wasSound;
    }

    private void requireNoFailure() throws IOException {
        final Optional<FeedNews.ApplyFailure> vote = news.vote().filter(failure -> failure.seqno() != toleratedVote);
        if (vote.isPresent()) {
            requireRoom();
            final long seqno = vote.get().seqno();
            throw new RestoreHalt("the write set at seqno " + seqno + " has failed in the restore: "
                + Terminal.printable(vote.get().error()) + "\n" + server.complaints()
                + "\nA full disk or a change that was not replicated can be the cause. Remove the cause and "
                + "repeat the command, or add --skip " + seqno + " to leave the write set out. A later base or --before " + seqno
                + " avoids the write set");
        }
        final Optional<String> failure = news.failure();
        if (failure.isPresent()) {
            requireRoom();
            throw new IOException(failure.get() + ". " + server.complaints());
        }
    }

    private void requireRoom() throws IOException {
        if (directory.freeBytes() < FREE_BYTES_MIN) {
            throw new IOException("the disk of " + directory.path() + " is full. Make room, and repeat the command");
        }
    }

    private void enter(final RestoreState.Phase phase) throws IOException {
        state.phase = phase;
        state.position = Math.min(fed(), news.released());
        directory.save(state);
    }

    /** Lets the server commit what it has, and shuts it down without the temporary account. */
    void stop() throws IOException {
        drain();
        isSound = false;
        sql.flushRedoLog();
        enter(RestoreState.Phase.APPLYING);
        sql.dropAccount();
        sql.disconnect();
        server.stop(this::requireRoom);
        enter(RestoreState.Phase.STOPPED);
    }

    /** Has {@link #close} kill the server. */
    void abandon() {
        isSound = false;
    }

    /** Stops the server in order if it is between two write sets, and kills it otherwise. */
    @Override
    public void close() throws IOException {
        try (feed; server) {
            if (isSound && missingBytes == 0) {
                stop();
            }
        } finally {
            sql.disconnect();
        }
    }
}
