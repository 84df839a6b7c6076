// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.PositionStore;
import io.carillon.wsrep.SavedPosition;
import java.util.HashSet;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What is kept of the position of the application's data: the seqno is -1 from connect to an orderly end, so a data definition statement
 * needs no mark of its own; and the position that a server recovered from its tables counts only if that history is named here. None is
 * named while the data is half replaced, and after it was found inconsistent: that means a snapshot.
 *
 * <p>None is named, either, while this node's vote on a result is undecided. The server's tables are then behind a write set
 * that it could not apply: were it started anew before it knows the group's result, it would go on from there. The provider
 * takes the name out before it votes, in case that there is no sidecar then.
 */
final class PositionRecord {
    private static final Logger LOG = LoggerFactory.getLogger(PositionRecord.class);
    private static final int DOUBTS_MAX = 1024;
    private static final long NEVER = Long.MIN_VALUE;

    private final PositionStore store;
    private UUID uuid = Gtid.UNDEFINED_UUID;
    private long seqno = -1;
    private boolean safeToBootstrap = true;
    private boolean othersStayed;
    private boolean isOwn = true;
    private boolean isCorrupt;
    /** False for what somebody else left: the disk may not have it, or the provider not read it, which takes the history out. */
    private boolean isWritten = true;
    /** The history of data that is to be replaced, while nobody has been chosen to do that. */
    private UUID untouched = Gtid.UNDEFINED_UUID;
    /** What an orderly end had left, from the next connect until anything else is written. */
    private @Nullable SavedPosition beforeConnect;
    /** Own votes that are not decided. */
    private final Set<Long> doubts = new HashSet<>();
    /** Of a running server, from a sidecar before: its votes come again, all of them before it is through with this seqno. */
    private long doubtfulUntil = NEVER;

    /**
     * Reads what is in {@code store}.
     *
     * @param running the server was fed already, by a sidecar before.
     */
    PositionRecord(final PositionStore store, final boolean running) {
        this.store = store;
        final SavedPosition kept = store.read();
        if (kept != null) {
            uuid = kept.uuid();
            seqno = kept.seqno();
            safeToBootstrap = kept.safeToBootstrap();
            othersStayed = kept.othersStayed();
            isOwn = kept.isOwn();
            isWritten = false;
            if (running && uuid.equals(Gtid.UNDEFINED_UUID)) {
                doubtfulUntil = Long.MAX_VALUE;
            }
        }
    }

    /** This node has another result for {@code voted} than success, and does not know the group's. */
    void doubt(final long voted) {
        if (doubts.size() < DOUBTS_MAX) {
            doubts.add(voted);
        } else {
            doubtfulUntil = Long.MAX_VALUE;
        }
        writeDoubt();
    }

    /** The group has the same result for {@code voted}. */
    void agreed(final long voted) {
        if (doubts.remove(voted) && !isDoubtful()) {
            writeDoubt();
        }
    }

    /** A primary view at {@code at}: the provider says its votes again as soon as it has it. */
    void votesComeAgain(final long at) {
        doubtfulUntil = Math.min(doubtfulUntil, at);
    }

    /** The server is through with everything up to {@code released}. */
    void released(final long released) {
        if (doubtfulUntil != NEVER && released >= doubtfulUntil) {
            doubtfulUntil = NEVER;
            if (!isDoubtful()) {
                writeDoubt();
            }
        }
    }

    /** Not forced: the provider brought the doubt to the disk, and one too many costs a snapshot. */
    private void writeDoubt() {
        store.note(shown());
    }

    private boolean isDoubtful() {
        return !doubts.isEmpty() || doubtfulUntil != NEVER;
    }

    PositionStore.Origin origin() {
        return store.origin();
    }

    /** The data is this node's from now on: the log is for it, or a snapshot replaces it. */
    void adopt() {
        store.adopt();
    }

    boolean safeToBootstrap() {
        return safeToBootstrap;
    }

    /** Tells whether others may have gone on when this node left, whatever an operator has made of {@link #safeToBootstrap} since. */
    boolean othersStayed() {
        return othersStayed;
    }

    /** Tells whether this program wrote what was there, as far as the text shows: earlier versions left no mark. */
    boolean isOwn() {
        return isOwn;
    }

    UUID uuid() {
        return uuid;
    }

    long seqno() {
        return seqno;
    }

    /**
     * Where the data is, by {@code recovered} (what the server's tables say) as far as this record vouches for it. A server that was killed
     * after it had left, or lost its power then, may have less in its tables than stands here. Not so where Galera wrote it, whose leaves
     * are in no table, or an operator, who knows that what is missing is no data.
     *
     * @param isLogged tells whether this node's log reaches a position. Then a version wrote the record that did not mark it as its own.
     */
    Gtid position(final Gtid recovered, final Predicate<Gtid> isLogged) {
        if (!store.isKept()) {
            return recovered;
        }
        final Gtid kept = new Gtid(uuid, seqno);
        if (kept.isDefined() && seqno >= 0) {
            final boolean isLess = recovered.isDefined() && recovered.uuid().equals(uuid) && recovered.seqno() < seqno;
            return isLess && (isOwn || isLogged.test(kept)) ? recovered : kept;
        }
        if (recovered.isDefined() && !recovered.uuid().equals(uuid)) {
            LOG.info("The server's position is {}, but {} names history {}: ignoring the position", recovered, store, uuid);
            return Gtid.UNDEFINED;
        }
        return recovered;
    }

    /** The server's data is not the group's: nothing may start from it until it is {@link #restored}. */
    void corrupt() {
        set(Gtid.UNDEFINED_UUID, -1, false);
        isCorrupt = true;
    }

    boolean isCorrupt() {
        return isCorrupt;
    }

    /** The node connects with a server at {@code position}. Where nobody knows that, the next start may find it out. */
    void connects(final Gtid position) {
        final SavedPosition orderly = isOwn && seqno >= 0 && position.equals(new Gtid(uuid, seqno)) ? shown() : null;
        set(position.isDefined() ? position.uuid() : uuid, -1, safeToBootstrap);
        beforeConnect = orderly;
    }

    /** The node has left. If it never entered a group, its data is where it was, and tools that compare seqnos must find that. */
    void left() {
        final SavedPosition orderly = beforeConnect;
        if (orderly != null) {
            beforeConnect = null;
            seqno = orderly.seqno();
            othersStayed = orderly.othersStayed();
            store.write(shown());
        }
    }

    /** A snapshot is asked for, and may come before this node hears of it. */
    void requested() {
        final UUID before = isDoubtful() || uuid.equals(Gtid.UNDEFINED_UUID) ? untouched : uuid;
        replaced();
        untouched = before;
    }

    /** Nobody gives a snapshot now. */
    void refused() {
        set(untouched, -1, safeToBootstrap);
    }

    /** The server's data is being replaced by a snapshot: half of it is no position. */
    void replaced() {
        untouched = Gtid.UNDEFINED_UUID;
        doubts.clear();
        doubtfulUntil = NEVER;
        set(Gtid.UNDEFINED_UUID, -1, safeToBootstrap);
    }

    /** The server has the data of {@code history} again. */
    void restored(final UUID history) {
        isCorrupt = false;
        set(history, -1, safeToBootstrap);
    }

    /** Writes a new state; nothing when it is what this process wrote last. */
    void set(final UUID newUuid, final long newSeqno, final boolean newSafeToBootstrap) {
        beforeConnect = null;
        if (isCorrupt || isWritten && newUuid.equals(uuid) && newSeqno == seqno && newSafeToBootstrap == safeToBootstrap) {
            return;
        }
        isWritten = true;
        uuid = newUuid;
        seqno = newSeqno;
        safeToBootstrap = newSafeToBootstrap;
        othersStayed = !safeToBootstrap;
        isOwn = true;
        store.write(shown());
    }

    private SavedPosition shown() {
        return isDoubtful() ? new SavedPosition(Gtid.UNDEFINED_UUID, -1, safeToBootstrap, true, othersStayed)
            : new SavedPosition(uuid, seqno, safeToBootstrap, true, othersStayed);
    }
}
