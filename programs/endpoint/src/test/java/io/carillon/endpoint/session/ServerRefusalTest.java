// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A server that is out of the cluster for a moment, and stays the writer. And a refusal that only has the same number. */
@Timeout(60)
final class ServerRefusalTest {
    private static final String WRITE = "UPDATE t SET a = 1";
    private static final String REFUSED = "Carillon refuses this: ";

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"1047, WSREP has not yet prepared node for application use, 0",
        "1180, Error while appending streaming replication fragment(provider status: Not connected to Primary Component), 1"})
    void itsErrorIsHiddenThoughItIsBackWhenAsked(final int code, final String message, final int lookUps) throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.cluster.tells(1);
            bed.server(1).answers("COMMIT", to -> to.error(code, message));
            client.query("BEGIN");
            client.query(WRITE);
            assertEquals("ok", client.query("COMMIT"));
            assertEquals(List.of(WRITE, "COMMIT", WRITE, "COMMIT"),
                bed.server(1).received().stream().filter(List.of(WRITE, "COMMIT")::contains).toList());
            assertEquals(lookUps, bed.cluster.asked.size());
        }
    }

    /** The text names a table, and so may have any words. */
    @ParameterizedTest
    @CsvSource({"1180, COMMIT", "1180, ALTER TABLE t ADD b INT", "1235, DELETE FROM t"})
    void aRefusalOfTheGuardGoesToTheClientUnchanged(final int code, final String statement) throws Exception {
        final String message = REFUSED + "`Not connected to Primary Component` is a MyISAM table";
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(1).answers(statement, to -> to.error(code, message));
            client.query("BEGIN");
            client.query(WRITE);
            assertEquals("error " + code + " HY000", client.query(statement));
            assertEquals(message, client.message);
            assertEquals("ok", client.query("ROLLBACK"));
            assertEquals(List.of("login app", "track", "BEGIN", WRITE, statement, "ROLLBACK"),
                bed.server(1).received().stream().filter(command -> !"PING".equals(command)).toList());
            assertEquals(0, bed.cluster.asked.size());
        }
    }

    @Test
    void aReplayThatTheGuardRefusesIsGivenUp() throws Exception {
        try (SessionBed bed = new SessionBed(directory); SessionClient client = bed.client()) {
            bed.server(2).answers(WRITE, to -> to.error(1180, REFUSED + "this node is stricter"));
            client.query("BEGIN");
            client.query(WRITE);
            bed.dies(1);
            assertEquals(SessionClient.CONFLICT, client.query("COMMIT"));
            assertEquals("[1]", client.query("SELECT 1"));
        }
    }
}
