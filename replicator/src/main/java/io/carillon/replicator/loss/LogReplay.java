// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.loss;

import io.carillon.certification.CertifierConfig;
import io.carillon.certification.VerdictWindow;
import io.carillon.group.MemberId;
import io.carillon.group.RingLog;
import io.carillon.group.RingView;
import io.carillon.group.message.Configuration;
import io.carillon.replicator.delivery.Delivery;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.message.ControlCodec;
import io.carillon.wsrep.ReplicatedApplication;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Certifies a part of the log once more, beside the node's own delivery and without any effect on it. */
final class LogReplay implements Delivery.Listener {
    private LogReplay() {
    }

    /**
     * Gives {@code application} the write sets after {@code afterSeqno} up to {@code lastSeqno}.
     *
     * @param verdicts those that the node had kept; null to certify as if nothing came before {@code afterSeqno}.
     */
    static void run(final RingLog log, final CertifierConfig config, final @Nullable VerdictWindow verdicts, final long afterSeqno,
        final long lastSeqno, final ReplicatedApplication application) {
        final Delivery delivery = new Delivery(config, Configuration::viewOf, new ControlCodec(), new LogReplay());
        try {
            final long index = afterSeqno <= log.baseSeqno() ? log.baseIndex() : log.indexOfSeqno(afterSeqno);
            final long limit = log.indexOfSeqno(lastSeqno);
            delivery.start(log, index, afterSeqno, verdicts, null, afterSeqno);
            while (!delivery.isComplete(limit)) {
                delivery.pass(limit, application);
            }
        } finally {
            delivery.certifier().close();
        }
    }

    @Override
    public void viewDelivered(final RingView view) {
        // A view changes no rows.
    }

    @Override
    public void controlDelivered(final long index, final long seqno, final MemberId origin, final Control control) {
        // Neither does a message between members.
    }

    @Override
    public boolean isOwn(final long originMsb, final long originLsb) {
        return false;
    }

    @Override
    public boolean takeCall(final long sessionMsb, final long sessionLsb, final long call) {
        return false;
    }

    @Override
    public void undeliverable(final String what) {
        throw new UncheckedIOException(new IOException(what));
    }
}
