// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.programs;

import static io.carillon.endpoint.sql.ProgramEffects.LASTING;
import static io.carillon.endpoint.sql.ProgramEffects.NAMED_LOCK;
import static io.carillon.endpoint.sql.ProgramEffects.OBJECT;
import static io.carillon.endpoint.sql.ProgramEffects.UNKNOWN;
import static io.carillon.endpoint.sql.ProgramEffects.UNLISTED;
import static io.carillon.endpoint.sql.ProgramEffects.USER_VARIABLE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.endpoint.sql.SqlText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** What the names that a session has used may have left in it, while programs come and go. */
final class ProgramHistoryTest {
    private final Map<String, Long> counters = new HashMap<>();
    private ProgramHistory history = ProgramHistory.EMPTY;
    private @Nullable ServerScan scan;
    private long seqno;

    /** Each program is "type|name|body". */
    private void scan(final int running, final String... programs) {
        final List<List<@Nullable String>> rows = new ArrayList<>();
        for (final String program : programs) {
            final String[] parts = program.split("\\|");
            rows.add(Arrays.asList(parts[0], "d", parts[1], parts[2], "", "", parts[1]));
        }
        final ServerScan next = ServerScan.of(Map.copyOf(counters), running, rows, Map.of(), scan, history.catalog());
        history = history.with(next.catalog(), next.missed(), seqno);
        scan = next;
        seqno += 10;
    }

    private void count(final String... statements) {
        List.of(statements).forEach(statement -> counters.merge("Com_" + statement, 1L, Long::sum));
    }

    private static SqlText text(final String sql) {
        return SqlText.ofDefinition(sql, "", "d");
    }

    /** It fails where an exclamation mark stands before it. */
    private ProgramUses run(final String sql) {
        final ProgramUses uses = new ProgramUses();
        uses.add(text(sql.replace("!", "")), false, sql.startsWith("!"), history.edition());
        return uses;
    }

    private int left(final ProgramUses uses) {
        return uses.effects(history, seqno + 1) & LASTING;
    }

    @Test
    void effectsReachTheStatementThroughViewsCallsAndTriggers() {
        scan(0, "FUNCTION|f|RETURN GET_LOCK('a', 0)", "VIEW|v|select f() from `d`.`t`", "VIEW|w|select i from `d`.`t`",
            "AFTER UPDATE|t|CALL p()", "PROCEDURE|p|BEGIN CALL p(); DELETE FROM u; END", "BEFORE DELETE|u|SET @n = 1",
            "FUNCTION|to_date|RETURN @n := 1", "PACKAGE BODY|k|AS END");
        assertEquals(NAMED_LOCK, left(run("SELECT * FROM v")));
        assertEquals(USER_VARIABLE, left(run("UPDATE w SET i = 1")));
        assertEquals(USER_VARIABLE, left(run("EXECUTE IMMEDIATE 'CALL d.p()'")));
        assertEquals(USER_VARIABLE, left(run("SELECT TO_DATE(1)")));
        assertEquals(UNLISTED, left(run("CALL k.increase()")));
        assertEquals(0, left(run("SELECT * FROM w JOIN u JOIN p")));
        assertEquals(0, left(run("UPDATE other.t SET i = 1")));
    }

    @Test
    void whatAProgramDropsAgainStaysOnlyAfterAFailure() {
        scan(0, "PROCEDURE|p|BEGIN CREATE TEMPORARY TABLE x (i INT); INSERT INTO t VALUES (1); DROP TABLE x; END",
            "PROCEDURE|plain|CALL p()", "PROCEDURE|catches|BEGIN DECLARE CONTINUE HANDLER FOR SQLEXCEPTION DO 1; CALL p(); END");
        assertEquals(0, left(run("CALL plain()")));
        assertEquals(OBJECT, left(run("!CALL plain()")));
        assertEquals(OBJECT, left(run("CALL catches()")));
    }

    @Test
    void aDroppedTriggerBurdensOnlySessionsThatCouldFireIt() {
        scan(0, "AFTER INSERT|t|SET @n = 1");
        final ProgramUses before = run("INSERT INTO t VALUES (1)");
        count("drop_trigger");
        scan(0);
        assertEquals(USER_VARIABLE, left(before));
        assertEquals(0, left(run("INSERT INTO t VALUES (1)")));
    }

    @Test
    void aTriggerThatNoScanHasSeenBurdensSessionsThatWroteMeanwhile() {
        scan(0);
        final ProgramUses wrote = run("INSERT INTO t VALUES (1)");
        final ProgramUses read = run("SELECT * FROM t");
        count("create_trigger", "drop_trigger");
        scan(0);
        assertEquals(UNKNOWN & LASTING, left(wrote));
        assertEquals(0, wrote.effects(history, 10), "idle since before the trigger");
        assertEquals(0, left(read));
        assertEquals(0, left(run("INSERT INTO t VALUES (1)")));
    }

    @Test
    void aCreateThatFailsOrOverlapsAScanIsNoUnseenProgram() {
        scan(0);
        final ProgramUses uses = run("CALL p()");
        count("create_procedure");
        scan(0);
        count("drop_procedure", "create_procedure");
        scan(1);
        assertFalse(scan != null && scan.holdsFor(counters), "a scan beside a running CREATE may lack its program");
        scan(0, "PROCEDURE|p|DO 1", "PROCEDURE|q|DO 1");
        count("drop_procedure", "create_procedure");
        scan(0, "PROCEDURE|p|DO 1", "PROCEDURE|q|DO 1");
        assertEquals(0, left(uses));
    }

    @Test
    void aSessionWithTooManyNamesCountsAsUsingAll() {
        scan(0, "AFTER INSERT|last|SET @n = 1");
        final ProgramUses uses = new ProgramUses();
        for (int table = 0; table < 2000; table++) {
            uses.add(text("DELETE FROM t" + table), false, false, history.edition());
        }
        assertEquals(0, left(uses));
        for (int table = 0; table < 100; table++) {
            uses.add(text("DELETE FROM u" + table), false, false, history.edition());
        }
        assertEquals(USER_VARIABLE, left(uses));
    }

    @Test
    void theCatalogKnowsViewsAndTheColumnsThatTriggersAssign() {
        scan(0, "VIEW|v|select i from t", "BEFORE INSERT|t|BEGIN SET NEW.id = 1; INSERT INTO u VALUES (); END",
            "BEFORE INSERT|u|SET NEW.other = 1", "BEFORE UPDATE|t|SET NEW.changed = 1");
        assertTrue(history.catalog().isView("d", "v"));
        assertFalse(history.catalog().isView("d", "t"));
        assertEquals(Set.of("id"), history.catalog().columnsAssignedBeforeInsert(text("INSERT INTO v VALUES ()")));
    }
}
