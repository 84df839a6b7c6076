// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.mysql.ipc;

import io.carillon.wsrep.DdlOutcome;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.LongDdl;
import io.carillon.wsrep.LostTransaction;
import io.carillon.wsrep.ReplicationEngine;
import java.io.ByteArrayOutputStream;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A provider's frames that are about the node, not about one transaction: turned into calls.
 *
 * <p><b>Threading:</b> the engine's thread.
 */
final class NodeCalls {
    private static final int LOST_KEYS_LENGTH_MAX = 1 << 20;

    private final SessionHost.Attachment attachment;
    private final ReplicationEngine engine;
    private final FrameWriter out;
    private final Consumer<UUID> identified;
    /** Of the transaction that the next LOST names. */
    private ByteArrayOutputStream furtherKeys = new ByteArrayOutputStream(0);
    private long lastDdlReport = -1;
    private LongDdl lastDdl = LongDdl.NONE;
    /** Null at first, since the provider may still have those of an earlier sidecar. */
    private @Nullable String factsOfOthers;

    /** Calls of the session attached so; {@code out} takes what is answered at once, {@code identified} what the server is now. */
    NodeCalls(final SessionHost.Attachment attachment, final FrameWriter out, final Consumer<UUID> identified) {
        this.attachment = attachment;
        engine = attachment.engine();
        this.out = out;
        this.identified = identified;
    }

    /** Acts upon a whole frame. */
    void onFrame(final FrameReader frame, final int type) throws FrameFormatException {
        switch (type) {
            case Frames.CONNECT -> onConnect(frame);
            case Frames.DISCONNECT -> onDisconnect(frame);
            case Frames.OPTION_SET -> onOptionSet(frame);
            case Frames.STATUS -> onStatus(frame);
            case Frames.STATUS_RESET -> onStatusReset(frame);
            case Frames.SST_REQUEST -> onSstRequest(frame);
            case Frames.SST_RECEIVED, Frames.SST_SENT -> onSnapshotDone(frame, type);
            case Frames.DESYNC -> onDesync(frame);
            case Frames.VOTE -> onVote(frame);
            case Frames.LONG_DDL -> onLongDdl(frame);
            case Frames.DDL_FAILED -> onDdlFailed(frame);
            case Frames.ALTERED -> onAltered(frame);
            case Frames.OUTCOME -> onOutcome(frame);
            case Frames.OUTCOME_WANTED -> onOutcomeWanted(frame);
            case Frames.PEER_ANSWER -> onPeerAnswer(frame);
            case Frames.LOST -> onLost(frame);
            case Frames.HEALTH -> onHealth(frame);
            case Frames.NOTICES -> attachment.notices(ServerNotices.read(frame));
            case Frames.SUSPECTS -> attachment.suspects(ServerSuspects.read(frame));
            case Frames.RETRY -> onRetry(frame);
            case Frames.FACTS -> onFacts(frame);
            case Frames.LEASE -> onLease(frame);
            case Frames.LOCK, Frames.UNLOCK -> onLock(frame, type);
            default -> throw new FrameFormatException("a provider sends no frame of type " + type);
        }
    }

    private void onLease(final FrameReader frame) throws FrameFormatException {
        final long reader = frame.i64();
        final long askedAt = frame.i64();
        frame.end();
        engine.lease(reader, askedAt);
    }

    private void onLock(final FrameReader frame, final int type) throws FrameFormatException {
        final long name = frame.i64();
        final long holder = frame.i64();
        final boolean waits = type == Frames.LOCK && frame.u8() != 0;
        frame.end();
        if (type == Frames.LOCK) {
            engine.lock(frame.id(), name, holder, waits);
        } else {
            engine.unlock(name, holder);
        }
    }

    private void onFacts(final FrameReader frame) throws FrameFormatException {
        final String own = frame.str();
        frame.end();
        final String others = attachment.exchangeFacts(own);
        if (!others.equals(factsOfOthers)) {
            factsOfOthers = others;
            out.begin(Frames.FACTS_OF_OTHERS, 0, 0).str(others).end();
        }
    }

    private void onRetry(final FrameReader frame) throws FrameFormatException {
        final long seqno = frame.i64();
        final String reason = shortText(frame);
        frame.end();
        attachment.retries(seqno, reason);
    }

    private void onConnect(final FrameReader frame) throws FrameFormatException {
        final String clusterName = frame.str();
        final String url = frame.str();
        final String donor = frame.str();
        final boolean bootstrap = frame.u8() != 0;
        if (frame.remaining() > 0) { // A CONNECT after a lost connection keeps HELLO's session.
            final UUID session = frame.uuid();
            engine.identify(session);
            identified.accept(session);
        }
        frame.end();
        if ((frame.flags() & Frames.CONNECT_AGAIN) != 0) {
            engine.reconnect(clusterName, url, donor);
            return;
        }
        engine.connect(frame.id(), clusterName, url, donor, bootstrap);
    }

    private void onDisconnect(final FrameReader frame) throws FrameFormatException {
        frame.end();
        if ((frame.flags() & Frames.DISCONNECT_GIVES_UP) != 0) {
            engine.giveUp();
        } else {
            engine.disconnect(frame.id());
        }
    }

    private void onLost(final FrameReader frame) throws FrameFormatException {
        final boolean forced = frame.u8() != 0;
        final long seqno = frame.i64();
        final long winner = frame.i64();
        final long trxId = frame.i64();
        final long connectionId = frame.i64();
        final byte[] keys = frame.bytes();
        final byte[] values = frame.bytes();
        frame.end();
        if ((frame.flags() & Frames.LOST_KEYS) != 0) {
            if (furtherKeys.size() + keys.length > LOST_KEYS_LENGTH_MAX) {
                throw new FrameFormatException("more than " + LOST_KEYS_LENGTH_MAX + " bytes of keys of a transaction that lost");
            }
            furtherKeys.writeBytes(keys);
            return;
        }
        final ByteArrayOutputStream all = new ByteArrayOutputStream(keys.length + furtherKeys.size());
        all.writeBytes(keys);
        all.writeBytes(furtherKeys.toByteArray());
        furtherKeys = new ByteArrayOutputStream(0);
        attachment.lost(new LostTransaction(forced, seqno, winner, trxId, connectionId, LostTransaction.keys(all.toByteArray(), values)));
    }

    private void onOptionSet(final FrameReader frame) throws FrameFormatException {
        final String text = frame.str();
        frame.end();
        engine.setOptions(frame.id(), text);
    }

    private void onStatus(final FrameReader frame) throws FrameFormatException {
        frame.end();
        final StatusReply reply = new StatusReply();
        attachment.status(reply);
        reply.write(out, frame.id());
    }

    private void onStatusReset(final FrameReader frame) throws FrameFormatException {
        frame.end();
        attachment.resetStatus();
    }

    private void onSstRequest(final FrameReader frame) throws FrameFormatException {
        final int status = frame.i32();
        final byte[] request = frame.bytes();
        final UUID uuid = frame.uuid();
        final Gtid position = new Gtid(uuid, frame.i64());
        frame.end();
        engine.stateRequest(status, request, position);
    }

    private void onSnapshotDone(final FrameReader frame, final int type) throws FrameFormatException {
        final UUID uuid = frame.uuid();
        final Gtid position = new Gtid(uuid, frame.i64());
        final int code = frame.i32();
        frame.end();
        if (type == Frames.SST_RECEIVED) {
            engine.snapshotReceived(frame.id(), position, code);
        } else {
            engine.snapshotSent(frame.id(), position, code);
        }
    }

    private void onDesync(final FrameReader frame) throws FrameFormatException {
        final boolean desync = frame.u8() != 0;
        frame.end();
        engine.desync(frame.id(), desync);
    }

    private void onVote(final FrameReader frame) throws FrameFormatException {
        final long seqno = frame.i64();
        final long hash = frame.i64();
        final String error = frame.str();
        frame.end();
        engine.vote(seqno, hash, error);
    }

    private void onOutcome(final FrameReader frame) throws FrameFormatException {
        final DdlOutcome own = new DdlOutcome(frame.i64(), frame.u8() != 0, frame.bytes());
        frame.end();
        if (own.bytes().length > DdlOutcome.LENGTH_MAX) {
            throw new FrameFormatException("OUTCOME: " + own.bytes().length + " bytes");
        }
        engine.outcome(frame.id(), own);
    }

    private void onOutcomeWanted(final FrameReader frame) throws FrameFormatException {
        final long seqno = frame.i64();
        frame.end();
        engine.outcomeWanted(frame.id(), seqno);
    }

    private void onDdlFailed(final FrameReader frame) throws FrameFormatException {
        final long seqno = frame.i64();
        final int error = frame.i32();
        frame.end();
        engine.ddlFailed(frame.id(), seqno, error);
    }

    private void onAltered(final FrameReader frame) throws FrameFormatException {
        final String database = frame.str();
        final String statement = frame.str();
        frame.end();
        engine.altered(frame.id(), database, statement);
    }

    /** Several threads of the provider report, so reports may overtake each other. */
    private void onLongDdl(final FrameReader frame) throws FrameFormatException {
        final long number = frame.i64();
        final long seqno = frame.i64();
        final int phase = frame.u8();
        if (phase >= LongDdl.Phase.values().length) {
            throw new FrameFormatException("LONG_DDL: phase " + phase);
        }
        final LongDdl ddl = new LongDdl(seqno, LongDdl.Phase.values()[phase], frame.i64(), shortText(frame), shortText(frame), frame.i64(),
            frame.i64(), frame.i64(), frame.i32());
        frame.end();
        if (number > lastDdlReport) {
            lastDdlReport = number;
            lastDdl = ddl;
        } else if (frame.id() == 0) {
            return; // the latest report may be a refused request to open, which must not count as a report now
        }
        engine.longDdl(frame.id(), lastDdl);
    }

    /**
     * One line for {@code carillon status}. A character has at most three bytes. Bytes that are no UTF-8, as in the names of a latin1
     * client, grow to that size.
     */
    private static String shortText(final FrameReader frame) throws FrameFormatException {
        final String text = frame.str();
        return text.substring(0, Math.min(text.length(), LongDdl.TEXT_MAX / 3)).replaceAll("\\p{Cc}", " ");
    }

    private void onHealth(final FrameReader frame) throws FrameFormatException {
        final int known = frame.i32();
        final int set = frame.i32();
        frame.end();
        attachment.health(new ServerHealth(known, set));
    }

    private void onPeerAnswer(final FrameReader frame) throws FrameFormatException {
        final boolean admitted = frame.u8() != 0;
        frame.end();
        attachment.peerAnswered(frame.id(), admitted);
    }
}
