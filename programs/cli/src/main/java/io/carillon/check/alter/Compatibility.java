// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.alter;

import io.carillon.check.alter.TableShape.Index;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Decides whether nodes with the old and with the new definition of a table accept the same rows, and find the same conflicts. */
final class Compatibility {
    private final Set<String> referencedColumns;
    private final boolean numbersKeys;

    /**
     * {@code referencedColumns} has the first column to which each foreign key of a child refers. {@code numbersKeys} tells whether the key
     * of a row in a write set begins with the number of its index, as with MariaDB.
     */
    Compatibility(final Set<String> referencedColumns, final boolean numbersKeys) {
        this.referencedColumns = referencedColumns;
        this.numbersKeys = numbersKeys;
    }

    void require(final TableShape before, final TableShape after, final boolean rebuilds) throws Refused {
        final List<Index> changed = Stream.concat(before.indexes().stream(), after.indexes().stream())
            .filter(index -> before.indexes().contains(index) != after.indexes().contains(index)).toList();
        if (!changed.isEmpty() && before.index("PRIMARY").isEmpty()) {
            throw Refused.incompatible("the table has no primary key, so its other indexes decide how the nodes find its rows and their "
                + "conflicts");
        }
        for (final Index index : changed) {
            requireChangeable(before, index);
        }
        for (final Index index : before.indexes()) {
            if (numbersKeys && (index.isUnique() || mayServeForeignKey(before, index))
                && before.indexes().indexOf(index) != after.indexes().indexOf(index)) {
                throw Refused.incompatible("the index " + index.name() + " would get another number. Conflicts are found by that number, "
                    + "so changed and unchanged nodes would miss them");
            }
            if (rebuilds && before.computes(index)) {
                throw Refused.incompatible("a rebuild computes the values of the index " + index.name() + " anew, and they may depend on "
                    + "the settings of the session");
            }
        }
    }

    private void requireChangeable(final TableShape table, final Index index) throws Refused {
        if (!index.isPlain()) {
            throw Refused.incompatible("the index " + index.name() + " is " + index.kind() + ", so nodes with and without it would accept "
                + "different rows");
        }
        if (table.computes(index)) {
            throw Refused.incompatible("the index " + index.name() + " has a virtual column or an expression, so a row could fail only on "
                + "the nodes that compute it");
        }
        if (mayServeForeignKey(table, index)) {
            throw Refused.incompatible("the index " + index.name() + " begins with " + index.columns().getFirst() + ", so it may serve a "
                + "foreign key. Nodes with and without it could miss conflicts between parents and children");
        }
    }

    /** InnoDB chooses among such indexes by itself, and does not show which it has taken. */
    private boolean mayServeForeignKey(final TableShape table, final Index index) {
        return Stream.concat(table.foreignKeyColumns().stream(), referencedColumns.stream())
            .anyMatch(index.columns().getFirst()::equalsIgnoreCase);
    }
}
