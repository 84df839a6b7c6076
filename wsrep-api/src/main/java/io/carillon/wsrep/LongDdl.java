// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

/**
 * What a server says of its latest DDL statement that ran longer than {@code carillon.ddl.pass_after} (docs/internals/long-ddl.md).
 *
 * @param seqno of the statement; -1: there was none.
 * @param runningMs for how long it has run on this server, or ran.
 * @param statement its first words.
 * @param obstacle why write sets do not pass it. If they do, it is empty or names the lock that the statement waits for.
 * @param promised seqno of a DDL statement whose client gets no answer before the group has released that statement; -1: none.
 * @param connection id of that client in the server.
 * @param stoppedAt seqno of the first write set that waits for the statement, and with it all later ones; -1: none.
 * @param heldClients how many clients the server holds back.
 */
public record LongDdl(long seqno, Phase phase, long runningMs, String statement, String obstacle, long promised, long connection,
    long stoppedAt, int heldClients) {
    public static final LongDdl NONE = new LongDdl(-1, Phase.ENDED, 0, "", "", -1, 0, -1, 0);
    /** Longest statement or obstacle, bytes. */
    public static final int TEXT_MAX = 1024;

    /** Frames and messages have the ordinal. */
    public enum Phase {
        ENDED,
        /** It runs, and all later write sets wait for it. */
        BLOCKING,
        /** It runs, and write sets of other tables pass it. The server's position is beyond it, or soon will be. */
        OPEN,
        /** The server crashed while the statement was open, and runs it again before anything else. */
        REPEATED
    }

    /** The seqno that the server counts as committed although it lacks its effect; -1: none. */
    public long openSeqno() {
        return phase == Phase.OPEN || phase == Phase.REPEATED ? seqno : -1;
    }

    public LongDdl withRunningMs(final long ms) {
        return new LongDdl(seqno, phase, ms, statement, obstacle, promised, connection, stoppedAt, heldClients);
    }
}
