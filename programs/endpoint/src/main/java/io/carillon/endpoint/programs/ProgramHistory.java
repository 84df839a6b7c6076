// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.programs;

import io.carillon.endpoint.programs.StoredProgram.Family;
import io.carillon.endpoint.sql.ProgramEffects;
import io.carillon.endpoint.sql.SqlName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The last catalog that was read, and the effects of programs that have been dropped or replaced: what a trigger left in a session outlasts
 * the trigger. Each such loss begins a new <i>edition</i>, so that former programs burden only sessions that could use them.
 *
 * <p><b>Threading:</b> immutable.
 */
public final class ProgramHistory {
    static final ProgramHistory EMPTY = new ProgramHistory(0, ProgramCatalog.EMPTY, Map.of(), List.of());

    private static final int FORMER_MAX = 20_000;
    private static final int GAPS_MAX = 64;
    private static final int REMEMBERED = ProgramEffects.LASTING | ProgramEffects.ON_FAILURE | ProgramEffects.DRAWS_SEQUENCE
        | ProgramEffects.RESTORED_SETTING | ProgramEffects.BUILDS_SQL;

    /** A name had these effects up to that edition. */
    private record Former(int effects, int lastEdition) {
    }

    /** After {@code afterSeqno} and up to that edition there may have been a program of that family which no read has seen. */
    private record Gap(Family family, long afterSeqno, int lastEdition) {
    }

    private final int edition;
    private final ProgramCatalog catalog;
    private final Map<Long, Former> former;
    private final List<Gap> gaps;

    private ProgramHistory(final int edition, final ProgramCatalog catalog, final Map<Long, Former> former, final List<Gap> gaps) {
        this.edition = edition;
        this.catalog = catalog;
        this.former = former;
        this.gaps = gaps;
    }

    public int edition() {
        return edition;
    }

    public ProgramCatalog catalog() {
        return catalog;
    }

    /** The history after a read that has found {@code next}, and has missed programs of the {@code missed} families. */
    ProgramHistory with(final ProgramCatalog next, final Set<Family> missed, final long afterSeqno) {
        if (next == catalog && missed.isEmpty()) {
            return this;
        }
        final Map<Long, Former> gone = new HashMap<>(former);
        for (final long key : catalog.keys()) {
            final int lost = catalog.effects(key) & ~next.effects(key) & REMEMBERED;
            if (lost != 0) {
                gone.merge(key, new Former(lost, edition), (before, now) -> new Former(before.effects | now.effects, edition));
            }
        }
        final List<Gap> all = new ArrayList<>(gaps);
        missed.forEach(family -> all.add(new Gap(family, afterSeqno, edition)));
        if (gone.size() > FORMER_MAX) {
            gone.clear();
            all.add(new Gap(Family.VIEWS, -1, edition)); // any name may be a view
        }
        while (all.size() > GAPS_MAX) {
            final Gap oldest = all.removeFirst();
            final Gap second = all.removeFirst();
            all.addFirst(new Gap(oldest.family == second.family ? oldest.family : Family.VIEWS,
                Math.min(oldest.afterSeqno, second.afterSeqno), second.lastEdition));
        }
        return new ProgramHistory(gone.equals(former) && all.equals(gaps) ? edition : edition + 1, next, gone, all);
    }

    /** The effects of a name for a session that has used it since {@code firstEdition}, and has seen nothing beyond {@code seqno}. */
    int effects(final long key, final int firstEdition, final long seqno) {
        final Former before = former.get(key);
        final int effects = catalog.effects(key) | (before != null && firstEdition <= before.lastEdition ? before.effects : 0);
        for (final Gap gap : gaps) {
            if (concerns(gap, firstEdition, seqno) && isReached(gap.family, SqlName.access(key))) {
                return effects | ProgramEffects.UNKNOWN;
            }
        }
        return effects;
    }

    /** The same for a session that may have used any name. */
    int anyEffects(final int firstEdition, final long seqno) {
        return former.values().stream().filter(before -> firstEdition <= before.lastEdition).mapToInt(Former::effects)
            .reduce(catalog.anyEffects(), (all, one) -> all | one)
            | (gaps.stream().anyMatch(gap -> concerns(gap, firstEdition, seqno)) ? ProgramEffects.UNKNOWN : 0);
    }

    private static boolean concerns(final Gap gap, final int firstEdition, final long seqno) {
        return firstEdition <= gap.lastEdition && (seqno < 0 || seqno > gap.afterSeqno);
    }

    private static boolean isReached(final Family family, final SqlName.Access access) {
        return switch (access) {
            case CALLED -> true;
            case WRITTEN -> family != Family.ROUTINES;
            case READ -> family == Family.VIEWS;
            case BUILT_IN -> false;
        };
    }
}
