// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.programs;

import io.carillon.endpoint.programs.StoredProgram.Family;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The catalog that a scan found at one server, with the server's counters of DDL before the scan. While the counters stay the same, the
 * catalog is still that server's. Where they have grown by more than the next scan finds, a program came and went unseen.
 *
 * @param running the number of DDL statements that were running, whose programs the scan may lack.
 * @param balance for each family, the CREATE statements that were counted less the programs that were found.
 * @param missed the families of which a program may have existed only between the previous scan and this one.
 */
record ServerScan(ProgramCatalog catalog, Map<String, Long> counters, long running, Map<Family, Long> balance, Set<Family> missed) {
    /** The counters that matter among the rows of {@link CatalogQueries#COUNTERS}. */
    static Map<String, Long> counters(final List<List<@Nullable String>> rows) {
        final Set<String> wanted = new HashSet<>(CatalogQueries.TABLE_CHANGES);
        CatalogQueries.CREATES.values().forEach(wanted::addAll);
        CatalogQueries.DROPS.values().forEach(wanted::addAll);
        return rows.stream().filter(row -> wanted.contains(row.getFirst()))
            .collect(Collectors.toMap(row -> String.valueOf(row.getFirst()), row -> Long.parseLong(String.valueOf(row.getLast()))));
    }

    /** {@code before} is the previous scan of the same server; {@code latest} has programs whose texts have been read. */
    static ServerScan of(final Map<String, Long> counters, final long running, final List<List<@Nullable String>> rows,
        final Map<UUID, OriginalText> originals, final @Nullable ServerScan before, final ProgramCatalog latest) {
        final Map<UUID, StoredProgram> known = byDigest(latest);
        final List<StoredProgram> programs = rows.stream().map(row -> CatalogQueries.program(row, known, originals)).toList();
        final boolean isSame = Set.copyOf(programs).equals(Set.copyOf(latest.programs()));
        final ProgramCatalog catalog = isSame ? latest : new ProgramCatalog(programs);
        final Map<Family, Long> balance = new EnumMap<>(Family.class);
        final Set<Family> missed = EnumSet.noneOf(Family.class);
        if (before != null) {
            final Set<UUID> old = byDigest(before.catalog).keySet();
            for (final Family family : CatalogQueries.CREATES.keySet()) {
                final long found = programs.stream().filter(one -> one.type().family == family && !old.contains(one.digest())).count();
                final long created = before.growth(counters, CatalogQueries.CREATES, family);
                final long unseen = before.balance.getOrDefault(family, 0L) + created - found;
                // Without a DROP or a replacement, the statements have failed or have changed nothing.
                if (unseen > running && (found > 0 || before.growth(counters, CatalogQueries.DROPS, family) > 0)) {
                    missed.add(family);
                }
                balance.put(family, Math.min(unseen, running));
            }
        }
        return new ServerScan(catalog, counters, running, balance, missed);
    }

    /** Tells whether the server has begun to create a program between these two readings of its counters. */
    static boolean hasCreated(final Map<String, Long> before, final Map<String, Long> after) {
        return CatalogQueries.CREATES.values().stream().flatMap(List::stream)
            .anyMatch(name -> !Objects.equals(before.get(name), after.get(name)));
    }

    static Map<UUID, StoredProgram> byDigest(final ProgramCatalog catalog) {
        final Map<UUID, StoredProgram> programs = new HashMap<>();
        catalog.programs().forEach(program -> programs.put(program.digest(), program));
        return programs;
    }

    private long growth(final Map<String, Long> now, final Map<Family, List<String>> names, final Family family) {
        return names.getOrDefault(family, List.of()).stream()
            .mapToLong(name -> now.getOrDefault(name, 0L) - counters.getOrDefault(name, 0L)).sum();
    }

    /** Tells whether the server, which has these counters, still has this catalog. */
    boolean holdsFor(final Map<String, Long> now) {
        return running == 0 && counters.equals(now);
    }

    /** The same scan after {@link #holdsFor} has confirmed it. */
    ServerScan confirmed() {
        return new ServerScan(catalog, counters, 0, Map.of(), Set.of());
    }
}
