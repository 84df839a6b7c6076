// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import io.carillon.mysql.ipc.Hello;
import io.carillon.mysql.ipc.ProviderSession;
import io.carillon.mysql.ipc.SessionListener;
import io.carillon.mysql.ipc.SessionRefusedException;
import io.carillon.wsrep.Gtid;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** What the engine's thread has heard of the server. The restore's thread reads it, and waits for changes. */
final class FeedNews implements SessionListener {
    /** The server could not apply this write set. */
    record ApplyFailure(long seqno, String error) {
    }

    private @Nullable Gtid position;
    private @Nullable String failure;
    private @Nullable ApplyFailure firstVote;
    private long settledVotes = -1;
    private long released = -1;
    private long batchesTaken;
    private boolean isReady;

    synchronized void connects(final Gtid at) {
        position = at;
        released(at.seqno());
    }

    synchronized void released(final long seqno) {
        released = Math.max(released, seqno);
        notifyAll();
    }

    synchronized long released() {
        return released;
    }

    synchronized void batchTaken() {
        batchesTaken++;
        notifyAll();
    }

    synchronized void ready(final boolean now) {
        isReady = now;
        notifyAll();
    }

    synchronized void voted(final long seqno, final String error) {
        if (seqno > settledVotes && (firstVote == null || seqno < firstVote.seqno())) {
            firstVote = new ApplyFailure(seqno, error);
            notifyAll();
        }
    }

    /** The provider repeats its votes with each view. Those up to this seqno are known. */
    synchronized void settleVotes(final long seqno) {
        settledVotes = seqno;
        firstVote = null;
    }

    synchronized void fail(final String reason) {
        failure = Objects.requireNonNullElse(failure, reason);
        notifyAll();
    }

    synchronized Optional<Gtid> position() {
        return Optional.ofNullable(position);
    }

    synchronized Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    synchronized Optional<ApplyFailure> vote() {
        return Optional.ofNullable(firstVote);
    }

    synchronized long batchesTaken() {
        return batchesTaken;
    }

    synchronized boolean isReady() {
        return isReady;
    }

    /** Tells whether {@code condition} has come true within {@code limit}. */
    synchronized boolean await(final BooleanSupplier condition, final Duration limit) throws InterruptedException {
        final long endNs = System.nanoTime() + limit.toNanos();
        while (!condition.getAsBoolean() && System.nanoTime() - endNs < 0) {
            TimeUnit.NANOSECONDS.timedWait(this, endNs - System.nanoTime());
        }
        return condition.getAsBoolean();
    }

    @Override
    public void sessionBegan(final ProviderSession session) {
        // The server counts as there when it connects to the group.
    }

    @Override
    public void sessionEnded(final ProviderSession session, final String reason) {
        fail("the server has left the restore (" + reason + ")");
    }

    @Override
    public void sessionRefused(final Hello hello, final SessionRefusedException refusal) {
        fail("a second server has connected to the restore");
    }

    @Override
    public void connectionDropped(final String reason) {
        fail("the server's provider cannot speak to the restore (" + reason + ")");
    }

    @Override
    public void failed(final Throwable cause) {
        fail("feeding the server has failed: " + cause);
    }
}
