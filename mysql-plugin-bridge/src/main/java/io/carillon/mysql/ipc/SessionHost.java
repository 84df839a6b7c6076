// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.mysql.ipc;

import io.carillon.wsrep.LostTransaction;
import io.carillon.wsrep.MetricSink;
import io.carillon.wsrep.ReplicatedApplication;
import io.carillon.wsrep.ReplicationEngine;

/** Gives a provider's session its engine. Called on the engine's thread. */
public interface SessionHost {
    /**
     * A provider said HELLO. Events for {@code application} may begin during this call.
     *
     * @param allowList the server's, to be asked who may connect.
     * @throws SessionRefusedException when its options are bad, or the node cannot run.
     */
    Attachment attach(Hello hello, ReplicatedApplication application, AllowList allowList) throws SessionRefusedException;

    /** The server's list of who may connect. */
    @FunctionalInterface
    interface AllowList {
        /** Asks about the IP address {@code ip}; the answer comes as {@link Attachment#peerAnswered} with {@code number}. */
        void ask(long number, String ip);
    }

    /** An engine as one session uses it. */
    interface Attachment {
        ReplicationEngine engine();

        /** Text of {@code options_get}. */
        String options();

        /** Tells whether write sets are encrypted on the disk. The provider then keeps its own copies out of files. */
        default boolean encryptsLog() {
            return false;
        }

        /** Version of the engine, for people. */
        String version();

        /** Gives the variables that only the sidecar knows. */
        void status(MetricSink into);

        /** Starts averages and extremes of these variables anew. */
        void resetStatus();

        /** The answer to the question {@code number} to the server's allow list. */
        void peerAnswered(long number, boolean admitted);

        /** A transaction of the server lost to another one. */
        void lost(LostTransaction transaction);

        /** The server lives, and is so. */
        void health(ServerHealth health);

        /** Comes with each report of the server's health, and when a pause begins or ends. */
        default void notices(final ServerNotices notices) {
        }

        /** Comes with each report of the server's health. */
        default void suspects(final ServerSuspects suspects) {
        }

        /** Takes what the server's guard tells the other nodes, and returns what theirs have told, with a line for each node. */
        default String exchangeFacts(final String own) {
            return "";
        }

        /** The server has failed to apply {@code seqno} for a reason of its own, and tries again. Negative: it does so no longer. */
        default void retries(final long seqno, final String reason) {
        }

        /** A frame has come, of whichever type. */
        default void spoke() {
        }

        /** The session is over; nothing is called on its application any more. */
        void detach();
    }
}
