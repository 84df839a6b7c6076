// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.RejectReason;
import io.carillon.wsrep.ReplicatedApplication;
import io.carillon.wsrep.ReplicationEngine;
import io.carillon.wsrep.View;
import io.carillon.wsrep.WsrepStatus;
import java.nio.charset.StandardCharsets;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.LinkedBlockingQueue;
import org.agrona.DirectBuffer;

/** A server that keeps the data of each write set instead of applying it, and asks for no snapshot. */
final class RecordingServer implements ReplicatedApplication {
    /** By seqno, one character a byte. */
    final SortedMap<Long, String> writeSets = new ConcurrentSkipListMap<>();
    /** What its node made of its calls, and what must not happen. */
    final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private volatile Gtid position;
    private ReplicationEngine engine;
    /** Bytes that the last write set still lacks. */
    private long left;

    RecordingServer(final Gtid position) {
        this.position = position;
    }

    void engine(final ReplicationEngine itsEngine) {
        engine = itsEngine;
    }

    Gtid position() {
        return position;
    }

    private void reach(final long seqno) {
        if (seqno != position.seqno() + 1) {
            events.add("given " + seqno + " after " + position);
        }
        position = new Gtid(position.uuid(), seqno);
        engine.progress(seqno, 0);
    }

    @Override
    public void onVerdict(final long call, final long seqno, final long dependsOn, final boolean commit, final long conflict) {
        events.add(commit ? "committed" : "conflict with " + conflict);
        reach(seqno);
    }

    @Override
    public void onWriteSet(final long seqno, final long dependsOn, final int flags, final boolean certified, final UUID origin,
        final long trxId, final long connectionId, final long dataLength, final DirectBuffer data, final int offset, final int length) {
        writeSets.put(seqno, "");
        if (certified) {
            add(seqno, data, offset, length);
        }
        if (!certified || length == dataLength) {
            reach(seqno);
        } else {
            left = dataLength - length;
        }
    }

    @Override
    public void onWriteSetPart(final DirectBuffer data, final int offset, final int length) {
        add(writeSets.lastKey(), data, offset, length);
        left -= length;
        if (left == 0) {
            reach(writeSets.lastKey());
        }
    }

    private void add(final long seqno, final DirectBuffer data, final int offset, final int length) {
        final byte[] bytes = new byte[length];
        data.getBytes(offset, bytes);
        writeSets.merge(seqno, new String(bytes, StandardCharsets.ISO_8859_1), String::concat);
    }

    @Override
    public void onSkip(final long seqno) {
        reach(seqno);
    }

    @Override
    public void onView(final View view, final ViewUse use) {
        if (view.status() == View.Status.PRIMARY && (use == ViewUse.CHANGE || use == ViewUse.CONNECTED)) {
            reach(view.stateId().seqno());
        }
    }

    @Override
    public void onStateRequestNeeded() {
        events.add("needs a snapshot");
    }

    @Override
    public void onDonate(final Gtid at, final byte[] request, final boolean bypass) {
        events.add("is to give a snapshot");
    }

    @Override
    public void onSynced() {
        events.add("synced");
    }

    @Override
    public void onState(final NodeState state, final String comment) {
        // seen by what it is given
    }

    @Override
    public void onFragmentOrdered(final long call, final int number) {
        // it sends none
    }

    @Override
    public void onRejected(final long call, final RejectReason reason, final String text) {
        events.add("rejected: " + reason + " " + text);
    }

    @Override
    public void onSyncPoint(final long call, final long seqno) {
        // it asks for none
    }

    @Override
    public void onResult(final long call, final WsrepStatus status, final long value, final String text) {
        if (status != WsrepStatus.OK) {
            events.add("failed: " + text);
        }
    }

    @Override
    public void onInconsistent(final String reason) {
        events.add("inconsistent: " + reason);
    }

    @Override
    public void onFinal() {
        events.add("left");
    }
}
