// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
final class RehearsalTest {
    @TempDir
    Path directory;

    private static Future<Long> rehearse(final SessionBed bed) throws InterruptedException {
        bed.links.add(RehearsalCluster.LOCAL, bed.server(1));
        bed.links.add(RehearsalCluster.RELAYED, bed.server(1));
        final Future<Long> over = Rehearsal.begin(MockConnection.SYSTEM_USER, bed.cluster, bed.links, "mock", bed.loop()).await();
        SessionBed.await("its connections end", () -> bed.links.channels.stream().noneMatch(Channel::isOpen));
        return over;
    }

    @Test
    void itMovesASessionThatNobodySees() throws Exception {
        try (SessionBed bed = new SessionBed(directory)) {
            assertEquals(Rehearsal.MOVES, rehearse(bed).get());
            assertEquals(Rehearsal.MOVES + 1, bed.links.channels.size());
            assertEquals(List.of(), bed.cluster.asked, "fences");
            for (final SessionFigure figure : SessionFigure.values()) {
                assertEquals(0, bed.figure(figure), figure.name());
            }
        }
    }

    @Test
    void itSaysWhyTheServerDoesNotTakePart() throws Exception {
        try (SessionBed bed = new SessionBed(directory)) {
            bed.server(1).answers(MockServer.LOGIN, to -> to.error(1045, "Access denied"));
            final Future<Long> over = rehearse(bed);
            assertFalse(over.isSuccess());
            assertTrue(over.cause().getMessage().contains("error 1045"), over.cause().getMessage());
        }
    }

    @Test
    void itEndsWhenTheServerIsDrained() throws Exception {
        try (SessionBed bed = new SessionBed(directory)) {
            bed.cluster.self = 1;
            bed.server(1).answers("SELECT 1", to -> {
                bed.cluster.drained = 1;
                bed.cluster.shows(2, 1);
                MockAnswer.rows("1").give(to);
            });
            assertEquals("the server is drained", rehearse(bed).cause().getMessage());
        }
    }

    @Test
    void itEndsWithTheServer() throws Exception {
        try (SessionBed bed = new SessionBed(directory)) {
            bed.server(1).answers("SELECT 1", MockAnswer.rows("1"), bed.death(1));
            assertFalse(rehearse(bed).isSuccess());
        }
    }
}
