// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.RejectReason;
import io.carillon.wsrep.ReplicatedApplication;
import io.carillon.wsrep.View;
import io.carillon.wsrep.WsrepStatus;
import java.util.UUID;
import org.agrona.DirectBuffer;

/** Takes the place of a server whose process is gone, so that certification can go on a little: takes everything, and does nothing. */
public class AbsentApplication implements ReplicatedApplication {
    @Override
    public void onVerdict(final long call, final long seqno, final long dependsOn, final boolean commit, final long conflict) {
        // Nobody waits.
    }

    @Override
    public void onWriteSet(final long seqno, final long dependsOn, final int flags, final boolean certified, final UUID origin,
        final long trxId, final long connectionId, final long dataLength, final DirectBuffer data, final int offset, final int length) {
        // It comes again, for the next server.
    }

    @Override
    public void onWriteSetPart(final DirectBuffer data, final int offset, final int length) {
        // As above.
    }

    @Override
    public void onSkip(final long seqno) {
        // As above.
    }

    @Override
    public void onView(final View view, final ViewUse use) {
        // As above.
    }

    @Override
    public void onStateRequestNeeded() {
        // Nothing can be restored.
    }

    @Override
    public void onDonate(final Gtid position, final byte[] request, final boolean bypass) {
        // A member without data is no donor.
    }

    @Override
    public void onSynced() {
        // Nobody is.
    }

    @Override
    public void onState(final NodeState state, final String comment) {
        // Nobody shows it.
    }

    @Override
    public void onFragmentOrdered(final long call, final int number) {
        // Nobody waits.
    }

    @Override
    public void onRejected(final long call, final RejectReason reason, final String text) {
        // Nobody waits.
    }

    @Override
    public void onSyncPoint(final long call, final long seqno) {
        // Nobody waits.
    }

    @Override
    public void onResult(final long call, final WsrepStatus status, final long value, final String text) {
        // Nobody waits.
    }

    @Override
    public void onInconsistent(final String reason) {
        // There is no data.
    }

    @Override
    public void onFinal() {
        // It has ended before.
    }
}
