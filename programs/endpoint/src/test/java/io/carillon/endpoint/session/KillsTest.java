// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.endpoint.protocol.CommandType;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Whom a KILL hits. */
@Timeout(60)
final class KillsTest {
    private static final String NOBODY = "SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO=1094";

    @TempDir
    Path directory;

    /** A session of another endpoint, of the same user and host as the first one here. */
    private static String other(final SessionBed bed, final int announced, final int server, final int present) {
        final UUID owner = SessionNumber.of(bed.sessions.list().getFirst(), null).owner();
        return new SessionNumber(announced, MockCluster.session(server), present, owner).line();
    }

    private static String last(final SessionBed bed, final int server) {
        return bed.server(server).received().getLast().replaceFirst(", MESSAGE_TEXT.*", "");
    }

    @Test
    void aMovedSessionKeepsItsNumberUntilAfterItsEnd() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient killer = bed.client()) {
            final String kill;
            try (SessionClient victim = bed.client()) {
                bed.server(2).answers("SELECT 1", to -> to.ok(to.id, 0));
                bed.dies(1);
                final String present = victim.query("SELECT 1").replace("ok rows ", "");
                assertEquals("[1]", killer.query("SELECT 2"));
                kill = "KILL QUERY " + victim.id;
                assertEquals("ok", killer.query(kill));
                assertEquals("KILL QUERY " + present, last(bed, 2));
                killer.send(CommandType.PROCESS_KILL, Unpooled.buffer().writeIntLE(victim.id));
                assertEquals("ok", killer.reply());
                assertEquals("KILL " + present, last(bed, 2));
            }
            SessionBed.await("the victim has ended", () -> bed.figure(SessionFigure.CLIENTS) == 1);
            killer.query(kill);
            assertEquals(NOBODY, last(bed, 2));
        }
    }

    @Test
    void aVictimAtAnotherServerIsKilledInTheKillersName() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient killer = bed.client()) {
            bed.links.others = List.of(other(bed, 7, 3, 9));
            assertEquals("ok", killer.query("KILL SOFT QUERY 7"));
            assertEquals(List.of("login app", "KILL SOFT QUERY 9"), bed.server(3).received());
            assertEquals(Kills.DONE, last(bed, 1));
        }
    }

    @Test
    void inDoubtNobodyIsKilled() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient killer = bed.client()) {
            final String anothers = new SessionNumber(7, MockCluster.session(1), 9, new UUID(5, 6)).line(); // the server lists a 7, too
            for (final List<String> others : Arrays.asList(List.of(other(bed, 7, 1, 9), other(bed, 5, 1, 7)), List.of(anothers),
                List.of("garbage"), null)) {
                bed.links.others = others;
                killer.query("KILL 7");
                assertEquals(NOBODY, last(bed, 1), String.valueOf(others));
            }
        }
    }

    @Test
    void aKillIsNotRepeatedAtAnotherServer() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient killer = bed.client()) {
            bed.cluster.tells(1);
            bed.server(1).answers("KILL 7", bed.death(1));
            killer.query("KILL 7");
            assertEquals(NOBODY, last(bed, 2));
        }
    }
}
