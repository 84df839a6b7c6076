// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.mysql.ipc;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.wsrep.DdlInGroup;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.LongDdl;
import io.carillon.wsrep.ReplicatedApplication;
import io.carillon.wsrep.WsrepStatus;
import java.io.EOFException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** LONG_DDL, DDL_IN_GROUP and the names in WRITE_SET, as docs/internals/formats.md has them. The limit turns a hang into a failure. */
@Timeout(60)
final class DdlFramesTest extends SessionFixture {
    private static final int OPEN = 2;
    private static final int ENDED = 0;
    private static final byte[] NAMES = {4, 0, 'd', 'b', 0, 't'};
    private static final byte[] DATA = {1, 2, 3};
    /** Seqno, dependency, flags, certified, origin, transaction, connection and length of the data. */
    private static final int WRITE_SET_HEAD = 8 + 8 + 4 + 4 + 16 + 8 + 8 + 8;

    private FakeProvider provider(final int flags) throws Exception {
        final FakeProvider provider = greet(0, A, "a", Gtid.UNDEFINED, -1);
        provider.send(FrameBuilder.server(flags));
        return provider;
    }

    private static FrameBuilder report(final long call, final long number, final int phase, final String statement) {
        return new FrameBuilder(Frames.LONG_DDL, call).i64(number).i64(12).u8(phase).i64(13).str(statement).str("why").i64(14).i64(15)
            .i64(16).i32(17);
    }

    /** Waits until the sidecar has read all that was sent. */
    private static void drain(final FakeProvider provider) throws Exception {
        provider.send(new FrameBuilder(Frames.DESYNC, 99).u8(0));
        assertResult(provider, 99, WsrepStatus.OK, 0);
    }

    private List<LongDdl> reports(final FakeProvider provider) throws Exception {
        drain(provider);
        return cluster.onLoop(() -> List.copyOf(cluster.nodes.getFirst().ddlReports));
    }

    private void feed(final Consumer<ReplicatedApplication> events) throws Exception {
        cluster.onLoop(() -> {
            events.accept(cluster.nodes.getFirst().application);
            return null;
        });
    }

    private static void writeSet(final ReplicatedApplication to) {
        to.onWriteSet(3, 2, PLAIN, true, B, 77, 7, DATA.length, new UnsafeBuffer(DATA), 0, DATA.length);
    }

    private static void names(final ReplicatedApplication to) {
        final UnsafeBuffer section = new UnsafeBuffer(new byte[5 + NAMES.length]);
        section.putBytes(5, NAMES);
        to.onNames(section, 5, NAMES.length);
    }

    private static byte[] afterHead(final FrameReader frame) {
        final byte[] rest = new byte[frame.remaining() - WRITE_SET_HEAD];
        frame.buffer().getBytes(frame.position() + WRITE_SET_HEAD, rest);
        return rest;
    }

    private static DdlInGroup inGroup(final FakeProvider provider) throws Exception {
        final FrameReader frame = provider.next(Frames.DDL_IN_GROUP);
        final DdlInGroup ddl = new DdlInGroup(frame.i64(), frame.i64(), frame.i64());
        frame.end();
        return ddl;
    }

    @Test
    void reportReachesTheEngineAndItsCallIsAnswered() throws Exception {
        try (FakeProvider a = provider(Frames.SERVER_TAKES_DDL)) {
            a.send(report(5, 1, OPEN, "ALTER TABLE t"));
            assertResult(a, 5, WsrepStatus.OK, 0);
            assertEquals(List.of(new LongDdl(12, LongDdl.Phase.OPEN, 13, "ALTER TABLE t", "why", 14, 15, 16, 17)), reports(a));
        }
    }

    @Test
    void overtakenReportIsDroppedButItsCallIsAnswered() throws Exception {
        try (FakeProvider a = provider(Frames.SERVER_TAKES_DDL)) {
            a.send(report(0, 3, ENDED, ""));
            a.send(report(0, 2, OPEN, ""));
            a.send(report(5, 1, OPEN, ""));
            assertResult(a, 5, WsrepStatus.OK, 0);
            assertEquals(List.of(LongDdl.Phase.ENDED, LongDdl.Phase.ENDED), reports(a).stream().map(LongDdl::phase).toList());
        }
    }

    @Test
    void statementBecomesOneLineThatFitsIntoAMessage() throws Exception {
        try (FakeProvider a = provider(Frames.SERVER_TAKES_DDL)) {
            a.send(report(0, 1, OPEN, "ALTER\nTABLE\u001b" + "€".repeat(LongDdl.TEXT_MAX)));
            final String statement = reports(a).getFirst().statement();
            assertTrue(statement.startsWith("ALTER TABLE €"), statement);
            assertTrue(statement.getBytes(StandardCharsets.UTF_8).length <= LongDdl.TEXT_MAX, statement);
        }
    }

    @Test
    void unknownPhaseEndsTheSession() throws Exception {
        try (FakeProvider a = provider(Frames.SERVER_TAKES_DDL)) {
            a.send(report(5, 1, 4, ""));
            assertThrows(EOFException.class, () -> a.next(Frames.RESULT));
        }
    }

    /** The provider may still believe what an earlier sidecar has said, so it is told even if there is nothing. */
    @Test
    void groupsStateFollowsServerAndEachChange() throws Exception {
        try (FakeProvider a = provider(Frames.SERVER_TAKES_DDL)) {
            assertEquals(DdlInGroup.NONE, inGroup(a));
            feed(to -> to.onDdlInGroup(new DdlInGroup(12, 9, 11)));
            assertEquals(new DdlInGroup(12, 9, 11), inGroup(a));
        }
    }

    @Test
    void groupsStateFromBeforeServerIsKept() throws Exception {
        try (FakeProvider a = greet(0, A, "a", Gtid.UNDEFINED, -1)) {
            feed(to -> to.onDdlInGroup(new DdlInGroup(12, 9, 11)));
            a.send(FrameBuilder.server(Frames.SERVER_TAKES_DDL));
            assertEquals(new DdlInGroup(12, 9, 11), inGroup(a));
        }
    }

    @Test
    void namesStandBeforeTheDataOfTheNextWriteSetOnly() throws Exception {
        try (FakeProvider a = provider(Frames.SERVER_TAKES_DDL)) {
            drain(a);
            feed(to -> {
                names(to);
                writeSet(to);
                writeSet(to);
            });
            final FrameReader named = a.next(Frames.WRITE_SET);
            assertEquals(Frames.WRITE_SET_NAMES, named.flags());
            assertArrayEquals(new byte[] {6, 0, 0, 0, 4, 0, 'd', 'b', 0, 't', 1, 2, 3}, afterHead(named));
            final FrameReader plain = a.next(Frames.WRITE_SET);
            assertEquals(0, plain.flags());
            assertArrayEquals(DATA, afterHead(plain));
        }
    }

    @Test
    void namesFollowThePlaceOfDataThatCameAhead() throws Exception {
        try (FakeProvider a = provider(Frames.SERVER_TAKES_DDL)) {
            drain(a);
            feed(to -> {
                names(to);
                to.onWriteSetAhead(3, 2, PLAIN, B, 77, 7, 1 << 20, 8, 9);
            });
            final FrameReader frame = a.next(Frames.WRITE_SET);
            assertEquals(Frames.WRITE_SET_NAMES | Frames.WRITE_SET_AHEAD, frame.flags());
            assertArrayEquals(new byte[] {8, 0, 0, 0, 0, 0, 0, 0, 9, 0, 0, 0, 0, 0, 0, 0, 6, 0, 0, 0, 4, 0, 'd', 'b', 0, 't'},
                afterHead(frame));
        }
    }

    @Test
    void earlierProviderGetsNeitherNamesNorTheGroupsState() throws Exception {
        try (FakeProvider a = provider(0)) {
            drain(a);
            feed(to -> {
                to.onDdlInGroup(new DdlInGroup(12, 9, 11));
                names(to);
                writeSet(to);
            });
            final FrameReader frame = a.next();
            assertEquals(List.of(Frames.WRITE_SET, 0), List.of(frame.type(), frame.flags()));
            assertArrayEquals(DATA, afterHead(frame));
        }
    }
}
