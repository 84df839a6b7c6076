// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.wsrep.WsrepStatus;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;

/** Has the server's notes on DDL ordered. They change nothing in the group, and only a restore reads them. */
final class DdlNotes {
    private static final int WAITING_MAX = 1024;

    private final ReplicatorContext node;
    /** Notes of failures stay true, so they wait until this node is in a primary view. */
    private final Deque<SubmissionQueue.Tag.Message> waiting = new ArrayDeque<>();

    DdlNotes(final ReplicatorContext node) {
        this.node = node;
    }

    void failed(final long call, final Control.DdlFailed note) {
        if (waiting.size() < WAITING_MAX) {
            waiting.add(new SubmissionQueue.Tag.Message(note, call));
            sendWaiting();
        } else {
            node.answer(call, WsrepStatus.TRX_FAIL, "too many notes wait for a primary view");
        }
    }

    /** This note never waits, because other DDL on its table may follow once the command has ended. */
    void altered(final long call, final Control.Altered note) {
        if (!node.isActive()) {
            node.answer(call, WsrepStatus.TRX_FAIL, "not in a primary view");
        } else if ((note.database() + note.statement()).getBytes(StandardCharsets.UTF_8).length > Control.Altered.LENGTH_MAX) {
            node.answer(call, WsrepStatus.SIZE_EXCEEDED, "the statement has more than " + Control.Altered.LENGTH_MAX + " bytes");
        } else {
            node.send(note, call);
        }
    }

    /** The group has not taken {@code control}, and the call has its answer. */
    void rejected(final Control control) {
        if (control instanceof Control.DdlFailed && waiting.size() < WAITING_MAX) {
            waiting.add(new SubmissionQueue.Tag.Message(control, SubmissionQueue.NOBODY));
        }
    }

    void sendWaiting() {
        for (int left = waiting.size(); left > 0 && node.isActive(); left--) { // A note may be rejected at once, and then waits again.
            final SubmissionQueue.Tag.Message next = waiting.remove();
            node.send(next.control(), next.call());
        }
    }

    /** Another history uses the seqnos for other statements. */
    void forgetHistory() {
        waiting.clear();
    }
}
