// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.message;

import io.carillon.group.MemberId;
import io.carillon.sst.TransferMessage;
import io.carillon.wsrep.DdlOutcome;
import io.carillon.wsrep.LongDdl;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.Room;
import java.util.List;
import java.util.UUID;

/** An ordered message among replicators, the payload of a CONTROL entry. Its sender is the entry's origin. */
public sealed interface Control {
    /**
     * Version of the protocol since which members know this message: it is said, and has an effect, only in a view of that version or a
     * newer one (docs/internals/formats.md, "Versions").
     */
    default int since() {
        return 1;
    }

    /** About a state transfer. */
    record Transfer(TransferMessage message) implements Control {
        public static final Transfer COMPLETE = new Transfer(TransferMessage.Joined.COMPLETE);
    }

    /** {@code member} is to leave, by an operator's word, and that {@code life} of it ({@link io.carillon.group.Group#life}) is refused. */
    record Evict(MemberId member, long life) implements Control {
        public static final int SINCE = 2;
        /** A member of version 1 says no other. */
        public static final long ANY_LIFE = 0;

        @Override
        public int since() {
            return SINCE;
        }
    }

    /** The server of {@code member} is to get no more clients of endpoints, by an operator's word, or may have some again. */
    record Drain(MemberId member, boolean on) implements Control {
        public static final int SINCE = 3;

        @Override
        public int since() {
            return SINCE;
        }
    }

    /**
     * What endpoints need to know of the sender's server.
     *
     * @param endpoint address at which other members' endpoints reach it; empty: they do not.
     * @param clients of endpoints there, said while it drains; else -1.
     * @param isLost whether its process is gone, or stands still, or has not caught up since, or it rejects queries.
     */
    record Serves(String endpoint, int clients, boolean isLost) implements Control {
        @Override
        public int since() {
            return Drain.SINCE;
        }
    }

    /**
     * These {@code connections} of the server with {@code session} are given up. Nothing of them commits behind this if that server's
     * member is the sender, or is not in the view.
     */
    record Fence(UUID session, List<Long> connections) implements Control {
        public static final int CONNECTIONS_MAX = 1024;

        public Fence {
            connections = List.copyOf(connections);
        }

        @Override
        public int since() {
            return Drain.SINCE;
        }
    }

    /** The sender's server has {@code read_only} set, or has not ({@code on} false). */
    record ReadOnly(boolean on) implements Control {
        @Override
        public int since() {
            return Term.SINCE;
        }
    }

    /** The sender can hold the moving addresses of {@code plan}, the code of an {@link io.carillon.replicator.members.AddressPlan}. */
    record Addresses(int plan) implements Control {
        @Override
        public int since() {
            return Term.SINCE;
        }
    }

    /**
     * A step of the sender's term as the writer ({@link io.carillon.replicator.members.Terms}).
     *
     * @param number of the term.
     * @param asOf index of the last view, or end of a term, that the sender has seen. After a later one only {@link Step#END} counts.
     */
    record Term(Step step, long number, long asOf) implements Control {
        public static final int SINCE = 4;

        /** A message has the ordinal. */
        public enum Step {
            /** The sender's server has committed everything of all former terms. */
            BEGIN,
            /** The term goes on after a view. */
            CONTINUE,
            /** Endpoints are to begin no more transactions. */
            CLOSE,
            /** No write set of the term follows this message. */
            END
        }

        @Override
        public int since() {
            return SINCE;
        }
    }

    /**
     * What the sender's server says of a long DDL statement. It is said again after each view.
     *
     * @param asOf index of the view for which it is said. In a later view it does not count.
     */
    record Ddl(long asOf, LongDdl ddl) implements Control {
        public static final int SINCE = 4;

        @Override
        public int since() {
            return SINCE;
        }
    }

    /** Nobody is held back any longer for the DDL statements up to {@code seqno}, and their clients get their answers. */
    record DdlRelease(long seqno) implements Control {
        @Override
        public int since() {
            return Ddl.SINCE;
        }
    }

    /**
     * The archiver's mark, which ties a time to a seqno.
     *
     * @param place stands for the history, and the place to which the sender archives it.
     * @param stored the last seqno that is whole in that place; -1: none is known.
     * @param stable everything up to this seqno had been ordered at the time {@code clockMs}, in milliseconds since 1970.
     */
    record Archived(long place, long stored, long stable, long clockMs) implements Control {
        public static final int SINCE = 6;

        @Override
        public int since() {
            return SINCE;
        }
    }

    /**
     * How well the sender could archive. It is said again after each view.
     *
     * @param place as in {@link Archived}; 0: the sender cannot archive.
     * @param gaveUpAt the index at which its archiver last failed for too long; 0: it has not, or has worked since.
     * @param claims whether the sender archives, or is about to.
     */
    record ArchiveBid(long place, Reach reach, long gaveUpAt, Fitness fitness, boolean claims) implements Control {
        public static final ArchiveBid NONE = new ArchiveBid(0, Reach.UNKNOWN, 0, Fitness.NOT_SYNCED, false);

        /** Whether the sender's log reaches back to the archive's end. The best comes first, and a message has the ordinal. */
        public enum Reach {
            ENOUGH, UNKNOWN, TOO_SHORT
        }

        /** The best comes first, and a message has the ordinal. */
        public enum Fitness {
            FIT, WRITER, NOT_SYNCED
        }

        public ArchiveBid claiming(final boolean on) {
            return new ArchiveBid(place, reach, gaveUpAt, fitness, on);
        }

        @Override
        public int since() {
            return Archived.SINCE;
        }
    }

    /** The DDL statement {@code seqno} of the sender's server has failed there with the error number {@code error}. */
    record DdlFailed(long seqno, int error) implements Control {
        @Override
        public int since() {
            return Archived.SINCE;
        }
    }

    /** What a DDL statement did on the sender's server. The first outcome of a statement in the log is the group's. */
    record Outcome(DdlOutcome outcome) implements Control {
        public static final int SINCE = 7;

        @Override
        public int since() {
            return SINCE;
        }
    }

    /** The sender's server has stopped at {@code seqno}, and the sender has no data from now on. It is said again after each view. */
    record Failed(long seqno, String reason) implements Control {
        public static final int SINCE = 7;
        /** In bytes. */
        public static final int REASON_MAX = 3000;

        /** Makes one short line of {@code reason}. A character has at most three bytes. */
        public static Failed of(final long seqno, final String reason) {
            return new Failed(seqno, reason.substring(0, Math.min(reason.length(), REASON_MAX / 3)).replaceAll("\\p{Cc}", " ").strip());
        }

        @Override
        public int since() {
            return SINCE;
        }
    }

    /** {@code carillon alter} has run {@code statement} on all nodes without replicating it. */
    record Altered(String database, String statement) implements Control {
        /** In bytes, for both texts together. */
        public static final int LENGTH_MAX = 60_000;

        @Override
        public int since() {
            return Archived.SINCE;
        }
    }

    /** The sender was in sync, and its server does not keep up. */
    record Behind() implements Control {
        public static final int SINCE = 2;

        @Override
        public int since() {
            return SINCE;
        }
    }

    /** The sender's server does not keep up, or does ({@code on} false): a view says nothing of that. Changes nobody's state. */
    record Slow(boolean on) implements Control {
        @Override
        public int since() {
            return Behind.SINCE;
        }
    }

    /** What the disks of the sender can take. It is said again after each view, unless it is ample. */
    record Disks(Room room) implements Control {
        public static final int SINCE = 7;

        @Override
        public int since() {
            return SINCE;
        }
    }

    /** A step in the queue of the named lock with the hash {@code name} ({@link io.carillon.replicator.locks.NamedLocks}). */
    record Lock(Step step, long name, long number) implements Control {
        public static final int SINCE = 7;

        /** A message has the ordinal. */
        public enum Step {
            /** The sender takes the last place. The number tells its requests apart. */
            WANT,
            /** The sender gives up its place. */
            LEAVE,
            /** A client of the sender has the lock. */
            BUSY,
            /** The sender still has the place that it took at the index {@code number}. */
            PLACE,
            /** The sender has named all places that it took before the view at the index {@code number}. */
            RESTATED
        }

        @Override
        public int since() {
            return SINCE;
        }
    }

    /** The sender has caught up. */
    record Synced() implements Control {
    }

    /** The sender leaves flow control and donor choice, or comes back. Nests. */
    record Desync(boolean on) implements Control {
    }

    /**
     * A vote that counts only until the next view or decision ({@link io.carillon.replicator.members.VoteRounds}). Nodes vote only
     * beside a member of release 1.0.0.
     *
     * @param asOf index of the last view or decision that the sender has seen.
     * @param isDecision whether {@code result} is what the group has decided earlier, as the answer to a member that votes late.
     */
    record RoundVote(long asOf, long seqno, long result, boolean isDecision) implements Control {
        public static final int SINCE = 5;

        @Override
        public int since() {
            return SINCE;
        }
    }

    /** Everything up to {@code released} is committed at the sender. */
    record Position(long released) implements Control {
    }

    /** The sender's state is not what the view says of it. */
    record StateIs(NodeState state, int desyncCount) implements Control {
    }

    /** The large write set {@code call} of the sender will not be closed. */
    record Withdraw(long call) implements Control {
    }

    /** The sender's apply queue holds {@code queueLength} write sets: slow down for {@code leaseMs}; 0 ends it. */
    record Flow(int queueLength, int leaseMs) implements Control {
    }

    /** The record of a member of release 1.0.0 that it skips {@code seqno}. This release only reads it. */
    record VoteResult(long seqno, long result) implements Control {
    }
}
