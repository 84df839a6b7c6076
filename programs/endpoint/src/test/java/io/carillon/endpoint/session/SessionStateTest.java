// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.protocol.BoundValues;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.ServerKind;
import io.carillon.endpoint.protocol.ServerStatus;
import io.carillon.endpoint.protocol.WantedChanges;
import io.carillon.endpoint.sql.SqlScanner;
import io.carillon.endpoint.state.SessionState;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What follows from a client's statements and its server's reports. */
final class SessionStateTest {
    private final SessionState state = new SessionState(new WantedChanges(true), ServerKind.MARIADB);

    /** It fails where an exclamation mark stands before it. */
    private static Command query(final String statement) {
        final byte[] packet = ("\0\0\0\0\3" + statement.replaceFirst("^!", "")).getBytes(StandardCharsets.UTF_8);
        final long traits = SqlScanner.scan(Unpooled.wrappedBuffer(packet), 5, packet.length - 5, 0, 0);
        final Command command = new Command(CommandType.QUERY, packet, traits, null);
        if (statement.startsWith("!")) {
            command.errorCode = 1146;
        } else {
            command.status = ServerStatus.AUTOCOMMIT;
        }
        return command;
    }

    /** {@code reported}: names and values of variables. */
    private void run(final String statement, final String... reported) {
        for (int i = 0; i < reported.length; i += 2) {
            state.variable(reported[i], reported[i + 1]);
        }
        final Command command = query(statement);
        state.done(command, command.packet);
    }

    private void execute(final String statement, final char parameter) {
        final Command prepare = query(statement);
        final byte[] packet = {0, 0, 0, 0, CommandType.STMT_EXECUTE, 1, 0, 0, 0, 0, 1, 0, 0, 0, 0, 1, (byte) 253, 0, 1, (byte) parameter};
        state.done(new Command(CommandType.STMT_PREPARE, prepare.packet, prepare.traits, null), prepare.packet);
        final Command execution = new Command(CommandType.STMT_EXECUTE, packet, prepare.traits, null);
        execution.values = Objects.requireNonNull(BoundValues.ofExecution(Unpooled.wrappedBuffer(packet), 1, false));
        execution.types = execution.values.types();
        state.done(execution, prepare.packet);
    }

    private void assertRestores(final String... statements) {
        assertEquals(List.of(statements), state.restoring().stream().skip(1).toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        temporary table | CREATE TEMPORARY TABLE t (a INT) / LOCK TABLES u READ / UNLOCK TABLES
                        | CREATE TEMPORARY TABLE IF NOT EXISTS `t` (a INT) / CREATE TEMPORARY TABLE d.u LIKE t / DROP TABLE d.u, t
        temporary table | CREATE TEMPORARY TABLE t (a INT) / DROP TABLE d.t
        temporary table | CREATE TEMPORARY TABLE t (a INT) / !DROP TABLE t
        temporary table | CREATE TEMPORARY TABLE t (a INT) / ALTER TABLE t RENAME u / DROP TABLE IF EXISTS t
        temporary table | CREATE TEMPORARY TABLE t (a INT) / IF @a THEN DO 1; DROP TABLE t; END IF
        temporary table | !CREATE TEMPORARY TABLE t (a INT); SELECT * FROM missing
                        | !CREATE TEMPORARY TABLE t LIKE missing
                        | DROP TEMPORARY TABLE IF EXISTS t
                        | PREPARE s FROM 'DO 1' / PREPARE S FROM 'DO 2' / EXECUTE s / DEALLOCATE PREPARE s
        PREPARE         | PREPARE s FROM 'DO 1' / PREPARE t FROM 'DO 2' / DROP PREPARE s
                        | HANDLER d.t OPEN AS h / HANDLER h READ FIRST / HANDLER h CLOSE
        handler         | HANDLER t OPEN / HANDLER t OPEN h / HANDLER t CLOSE
        GET_LOCK        | SELECT GET_LOCK('a', 1) / SELECT RELEASE_LOCK('b')
        GET_LOCK        | SELECT GET_LOCK('a', 1), GET_LOCK('a', 1) / SELECT RELEASE_LOCK('a')
        GET_LOCK        | SELECT GET_LOCK('a', 1) / SELECT IF(0, RELEASE_LOCK('a'), 1)
        GET_LOCK        | SELECT GET_LOCK('a', 1) FROM t / SELECT RELEASE_LOCK('a')
        GET_LOCK        | SELECT GET_LOCK(@a, 1) / SELECT RELEASE_LOCK(@a)
        GET_LOCK        | !SELECT GET_LOCK('a', 1), own()
                        | SELECT GET_LOCK('a', 1) / DO RELEASE_LOCK('a')
                        | SELECT GET_LOCK(a, 1) FROM t / SELECT RELEASE_ALL_LOCKS()
                        | FLUSH TABLES WITH READ LOCK / UNLOCK TABLES
        table lock      | BACKUP STAGE START / UNLOCK TABLES
                        | BACKUP STAGE START / BACKUP STAGE END
        XA transaction  | XA START 'a' / XA END 'a' / XA PREPARE 'a'
                        | XA START 'a' / XA END 'a' / XA COMMIT 'a' ONE PHASE / XA RECOVER
                        | SELECT NEXTVAL(s)
        LASTVAL         | SELECT NEXTVAL(s) / SELECT LASTVAL(s)
        """)
    void isPinnedAsLongAsSomethingMayExist(final String pin, final String statements) {
        List.of(statements.split(" / ")).forEach(this::run);
        assertEquals(pin, state.pinnedWhileAlive());
    }

    @Test
    void knowsLocksByTheParameterOfAPreparedStatement() {
        execute("SELECT GET_LOCK(?, 1)", 'a');
        execute("SELECT RELEASE_LOCK(?)", 'b');
        assertEquals("GET_LOCK", state.pinned());
        execute("SELECT RELEASE_LOCK(?)", 'a');
        assertNull(state.pinned());
    }

    @Test
    void restoresVariablesInTheOrderOfTheirLastChanges() {
        run("SET collation_connection = latin1_bin", "collation_connection", "latin1_bin");
        run("SET NAMES utf8mb4", "character_set_connection", "utf8mb4");
        assertRestores("SET @@session.character_set_connection='utf8mb4', @@session.collation_connection=COLLATION(_utf8mb4''),"
            + " NAMES `utf8mb4`");
        run("SET NAMES utf8mb4 COLLATE 'utf8mb4_bin'", "character_set_connection", "utf8mb4");
        assertRestores("SET @@session.character_set_connection='utf8mb4', @@session.collation_connection='utf8mb4_bin',"
            + " NAMES `utf8mb4` COLLATE `utf8mb4_bin`");
    }

    @Test
    void forgetsWhatHeldForOneStatement() {
        run("SET max_statement_time = 9", "max_statement_time", "9.000000");
        run("SET STATEMENT sql_mode = CONCAT('', ''), max_statement_time=1 FOR DELETE FROM t", "max_statement_time", "1.0", "sql_mode", "");
        assertRestores("SET @@session.max_statement_time=9.000000");
    }

    @Test
    void doesNotStopAClockThatRuns() {
        run("SET timestamp = 5.5", "timestamp", "5.500000");
        assertRestores("SET @@session.timestamp=5.5000003");
        run("SET timestamp = DEFAULT", "timestamp", "1800000000.123456");
        assertRestores("SET @@session.timestamp=0");
        assertNull(state.pinned());
        run("SET timestamp = @a", "timestamp", "1800000000.123456");
        assertEquals("timestamp", state.pinned());
    }

    @Test
    void knowsTheOptionsOfATransactionUntilItEnds() {
        final String options = "SET TRANSACTION ISOLATION LEVEL SERIALIZABLE, READ ONLY";
        state.characteristics("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; SET TRANSACTION READ ONLY;");
        assertRestores(options);
        state.characteristics("SET TRANSACTION ISOLATION LEVEL SERIALIZABLE; START TRANSACTION READ ONLY;");
        assertEquals(options, state.characteristics());
        state.characteristics("");
        state.characteristics("START TRANSACTION READ ONLY;");
        assertRestores();
    }

    @Test
    void staysForItsTracesButDoesNotEndWithThem() {
        run("SET optimizer_trace = 1", "optimizer_trace", "enabled=on");
        assertEquals("optimizer trace or profiling", state.pinnedWhileAlive());
        assertNull(state.pinned());
        run("SET optimizer_trace = 0", "optimizer_trace", "enabled=off");
        assertNull(state.pinnedWhileAlive());
    }

    @Test
    void staysUntilTheEndOfATransactionThatWroteToMyIsamOnly() {
        state.transaction("I__w____");
        assertEquals("write to a table without transactions", state.pinnedWhileAlive());
        state.transaction("________");
        assertNull(state.pinnedWhileAlive());
    }

    @Test
    void isReadOnlyByEitherName() {
        run("SET tx_read_only = 1", "tx_read_only", "ON");
        assertTrue(state.isReadOnly());
        run("SET transaction_read_only = 0", "transaction_read_only", "OFF");
        assertFalse(state.isReadOnly());
    }

    @Test
    void takesItsRoleBeforeItsSchema() {
        run("SET ROLE clerk");
        state.schema("shop");
        assertEquals("", state.schema());
        assertRestores("SET ROLE clerk", "USE `shop`");
    }

    @Test
    void knowsAReportThatNoStatementOfTheClientsExplains() {
        for (final String statement : List.of("SET @a = 1", "CREATE TEMPORARY TABLE t (a INT)", "DROP TABLE t", "CALL p()")) {
            assertFalse(state.hasUnnamedReport(), statement);
            state.unnamed();
            run(statement);
        }
        assertTrue(state.hasUnnamedReport());
    }

    @ParameterizedTest
    @CsvSource({"wsrep_on, OFF, ON, wsrep_on=OFF", "wsrep_osu_method, RSU, TOI, wsrep_OSU_method=RSU", "gtid_seq_no, 7, 0, gtid_seq_no"})
    void staysOnceItMayHaveWrittenToOneServerOnly(final String variable, final String unsafe, final String safe, final String pin) {
        run("SET " + variable + " = " + safe, variable, safe);
        assertNull(state.pinnedWhileAlive());
        run("SET " + variable + " = " + unsafe, variable, unsafe);
        run("SET " + variable + " = " + safe, variable, safe);
        assertEquals(pin, state.pinnedWhileAlive());
    }

    @Test
    void staysAfterACommandThatItDoesNotKnow() {
        state.done(new Command(CommandType.PING, null, 0, null), null);
        assertNull(state.pinnedWhileAlive());
        state.done(new Command(CommandType.REGISTER_SLAVE, null, 0, null), null);
        assertEquals("command 21 of the protocol", state.pinnedWhileAlive());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        SET @a='a,b', wait_timeout=10                                 | SET  @a='a,b'
        SET wait_timeout=GREATEST(1, 10),@a=1,autocommit=1,@b:=NULL;  | SET @a=1,@b:=NULL
        SET @a=@@wait_timeout, wait_timeout=10                        |
        SET @a='ä', wait_timeout=10                                   |
        SET @a=1, @b=@a, wait_timeout=10                              |
        SET @a=1, wait_timeout=(@b:=10)                               |
        SET @a=1, wait_timeout=f()                                    |
        SET @a=1 /*!40101 , @b=2, wait_timeout=10 */                  |
        SET STATEMENT a=1, b=2 FOR SET @a=RAND(), wait_timeout=10     |
        SET @a=1, wait_timeout=10; SET @b=2                           |
        !SET @a=1, wait_timeout='long'                                |
        """)
    void keepsLiteralsBesideSettings(final String statement, final String kept) {
        run(statement, "wait_timeout", "10");
        assertEquals(kept == null ? List.of() : List.of(kept), state.literals());
        assertEquals(kept == null, state.pinned() != null);
    }

    @Test
    void doesNotRepeatALiteralInTheCharacterSetThatItsOwnStatementHasSet() {
        run("SET NAMES latin1, @a = 'x'", "character_set_client", "latin1");
        assertEquals("user variable", state.pinned());
    }

    @Test
    void doesNotRepeatALiteralInAnotherCharacterSet() {
        run("SET @a = 'ä'");
        run("SET NAMES latin1", "character_set_client", "latin1");
        assertEquals("user variable", state.pinned());
    }
}
