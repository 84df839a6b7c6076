// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.endpoint.cluster.TermSeats;
import io.carillon.endpoint.link.LinkBed.Opened;
import io.carillon.endpoint.link.LinkBed.Way;
import io.carillon.wsrep.TermGate;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the endpoint beside a server does for the writer's term. The test plays the sidecar at the gate. */
@Timeout(60)
final class TermSeatTest {
    private static final PeerStream.Limits LIMITS = new PeerStream.Limits(10_000, 10_000);
    private static final long TERM = 7;
    private static final long CONNECTION = 0x0201;
    private static final String GREETING = "\020\0\0\0\n11.4\0\1\2\0\0rest";

    @TempDir
    private Path directory;
    private LinkBed bed;
    private final TermGate gate = TermGate.unshared();

    @BeforeEach
    void begin() throws IOException {
        bed = new LinkBed(directory);
        bed.cluster.seats = new TermSeats(gate);
        gate.admit(TERM, new UUID(1, 2));
    }

    @AfterEach
    void end() throws IOException {
        bed.close();
    }

    private static void join(final Opened opened, final SocketChannel server, final long term) throws Exception {
        LinkBed.write(server, GREETING);
        opened.received().await(GREETING.length());
        opened.loop().execute(() -> opened.link().joinTerm(term));
    }

    private static void passes(final Opened opened, final SocketChannel server) throws IOException {
        opened.write("x");
        assertEquals("x", LinkBed.read(server, 1));
    }

    @ParameterizedTest
    @EnumSource
    void aConnectionThatHasLeftIsNeitherAwaitedNorFenced(final Way way) throws Exception {
        final Opened opened = bed.open(way, LIMITS);
        try (SocketChannel server = bed.accept()) {
            join(opened, server, TERM);
            passes(opened, server);
            assertTrue(gate.isInUse());
            opened.loop().execute(opened.link()::leaveTerm);
            passes(opened, server);
            assertFalse(gate.isInUse());
            assertEquals(List.of(), gate.shut());
            passes(opened, server);
        }
    }

    @ParameterizedTest
    @EnumSource
    void noAnswerLeavesAFormerWriter(final Way way) throws Exception {
        final Opened opened = bed.open(way, LIMITS);
        try (SocketChannel server = bed.accept()) {
            join(opened, server, TERM);
            passes(opened, server);
            assertEquals(List.of(CONNECTION), gate.shut());
            LinkBed.write(server, "rows");
            opened.received().awaitEnd();
            assertEquals(GREETING.length(), opened.received().size());
            assertFalse(opened.link().isClosedByServer(), "that would be taken for a KILL");
        }
    }

    @ParameterizedTest
    @EnumSource
    void noStatementOfAnotherTermReachesTheServer(final Way way) throws Exception {
        final Opened opened = bed.open(way, LIMITS);
        try (SocketChannel server = bed.accept()) {
            join(opened, server, TERM - 1);
            opened.write("x");
            assertEquals("", LinkBed.read(server, 1));
        }
    }

    @Test
    void theConnectionsOfAnEndpointThatWasKilledAreFencedButNotAwaited() {
        new TermSeats(gate).take(TERM, 5);
        final TermSeats next = new TermSeats(gate);
        next.free(next.take(TERM, 6));
        assertFalse(gate.isInUse());
        assertEquals(List.of(5L), gate.shut());
    }

    @Test
    void abandonedSeatsAreGivenAgainWhenNoOtherIsLeft() {
        final TermSeats seats = new TermSeats(gate);
        for (int connection = 1; connection <= TermGate.SEATS; connection++) {
            seats.take(TERM, connection);
        }
        assertEquals(TermSeats.REFUSED, seats.take(TERM, -1));
        seats.abandon(3);
        assertEquals(3, seats.take(TERM, -1));
        assertEquals(0xFFFF_FFFFL, gate.shut().get(3));
    }
}
