// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.programs;

import io.carillon.endpoint.sql.ProgramEffects;
import io.carillon.endpoint.sql.SqlName;
import io.carillon.endpoint.sql.SqlNames;
import io.carillon.endpoint.sql.SqlProgram;
import io.carillon.endpoint.sql.SqlText;
import java.util.Arrays;
import java.util.function.LongConsumer;

/**
 * The names that statements have used, as a small set of hashes. What stands behind the names is looked up only when it matters, since
 * the endpoint may learn of a new trigger later than the statement that fired it.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
public final class ProgramUses {
    /** A session that uses more names counts as having used all. */
    private static final int NAMES_MAX = 2048;
    private static final int SLOTS_MIN = 16;
    private static final int NEVER = Integer.MAX_VALUE;
    private static final int FAILED = 1;

    private final LongConsumer adder = this::add;
    /** Open addressing; 0 is an empty slot. */
    private long[] keys = new long[0];
    /** For each key the edition of its first use, shifted left, and {@link #FAILED} if such a statement may have failed. */
    private int[] marks = new int[0];
    private int size;
    /** The mark for the names of the statement that is being added. */
    private int mark;
    private int anyNameSince = NEVER;
    /** Of the client's own blocks and dynamic SQL. */
    private int ownEffects;
    private int changes;

    /** Adds a statement that began in {@code edition} of the {@link ProgramHistory}. */
    public void add(final SqlText text, final boolean isOracle, final boolean hasFailed, final int edition) {
        mark = edition << 1 | (hasFailed ? FAILED : 0);
        final int findings = SqlNames.keys(text, adder);
        if (findings == 0) {
            return;
        }
        if ((findings & SqlNames.INCOMPLETE) != 0) {
            addAnyName(edition);
        }
        if ((findings & SqlNames.HIDES_ERRORS) != 0 && !hasFailed) {
            mark |= FAILED;
            SqlNames.keys(text, adder);
        }
        if ((findings & SqlNames.HAS_CODE) != 0) {
            final SqlProgram code = SqlProgram.sent(text, isOracle);
            mark |= code.catchesErrors() ? FAILED : 0;
            code.names().stream().mapToLong(SqlName::key).forEach(adder);
            addEffects((mark & FAILED) != 0 ? ProgramEffects.afterFailure(code.effects()) : code.effects());
        }
    }

    /** Adds a statement whose text is not known, and which is no block. */
    public void addAnyName(final int edition) {
        changes += edition < anyNameSince ? 1 : 0;
        anyNameSince = Math.min(anyNameSince, edition);
    }

    /** Adds effects that do not depend on a name. */
    public void addEffects(final int effects) {
        changes += (effects & ~ownEffects) != 0 ? 1 : 0;
        ownEffects |= effects;
    }

    private void add(final long key) {
        if (2 * size >= keys.length && size < NAMES_MAX) {
            grow();
        }
        final int slot = slot(key);
        if (keys[slot] == key) {
            changes += mark & ~marks[slot] & FAILED;
            marks[slot] |= mark & FAILED;
        } else if (size == NAMES_MAX) {
            addAnyName(mark >> 1);
        } else {
            keys[slot] = key;
            marks[slot] = mark;
            size++;
            changes++;
        }
    }

    private int slot(final long key) {
        int slot = (int) (key >>> 3) & keys.length - 1;
        while (keys[slot] != 0 && keys[slot] != key) {
            slot = slot + 1 & keys.length - 1;
        }
        return slot;
    }

    private void grow() {
        final long[] oldKeys = keys;
        final int[] oldMarks = marks;
        keys = new long[Math.max(SLOTS_MIN, 2 * oldKeys.length)];
        marks = new int[keys.length];
        for (int old = 0; old < oldKeys.length; old++) {
            if (oldKeys[old] != 0) {
                final int slot = slot(oldKeys[old]);
                keys[slot] = oldKeys[old];
                marks[slot] = oldMarks[old];
            }
        }
    }

    /** Tells whether a catalog has anything to say about these statements. */
    public boolean hasNames() {
        return size > 0 || anyNameSince != NEVER;
    }

    /** A number that changes whenever {@link #effects} may have changed. */
    public int changes() {
        return changes;
    }

    /** What the statements may have done, where their server had applied nothing beyond {@code seqno}. */
    public int effects(final ProgramHistory history, final long seqno) {
        int effects = ownEffects | (anyNameSince == NEVER ? 0 : ProgramEffects.afterFailure(history.anyEffects(anyNameSince, seqno)));
        for (int slot = 0; slot < keys.length; slot++) {
            if (keys[slot] != 0) {
                effects |= marked(slot, history.effects(keys[slot], marks[slot] >> 1, seqno));
            }
        }
        return effects;
    }

    /** What the statements may do with the programs of {@code catalog}. */
    int effects(final ProgramCatalog catalog) {
        int effects = ownEffects | (anyNameSince == NEVER ? 0 : ProgramEffects.afterFailure(catalog.anyEffects()));
        for (int slot = 0; slot < keys.length; slot++) {
            effects |= keys[slot] == 0 ? 0 : marked(slot, catalog.effects(keys[slot]));
        }
        return effects;
    }

    private int marked(final int slot, final int effects) {
        return (marks[slot] & FAILED) != 0 ? ProgramEffects.afterFailure(effects) : effects;
    }

    public void clear() {
        Arrays.fill(keys, 0);
        size = 0;
        anyNameSince = NEVER;
        ownEffects = 0;
        changes++;
    }
}
