// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin;

import io.carillon.certification.conflict.ConflictJournal;
import java.util.List;

/**
 * The answer to {@code carillon conflicts}.
 *
 * @param node whose record it is.
 * @param sinceMs when that began, milliseconds since 1970.
 * @param certified conflicts that certification found, of all nodes' transactions.
 * @param forced transactions of this node that gave way to write sets being applied.
 * @param behind write sets whose node was too far behind to be certified.
 * @param tables conflicts by table, the most first, where the table is known.
 * @param keys the keys that were fought for most often, where they are known.
 * @param latest the last conflicts, oldest first.
 */
public record ConflictsStatus(String node, long sinceMs, long certified, long forced, long behind, List<Table> tables,
    List<ConflictJournal.HotKey> keys, List<Conflict> latest) {
    private static final int KEYS_MAX = 100;

    public record Table(String name, long conflicts) {
    }

    /** One conflict; {@code hash} 0 where the key is not known. */
    public record Conflict(long atMs, boolean forced, String table, long hash, String key, Party loser, Party winner) {
    }

    /** A transaction; {@code node} by the name that it had then, {@code seqno} -1 before it has one. */
    public record Party(String node, long seqno, long transaction, long connection) {
    }

    static ConflictsStatus of(final String node, final ConflictJournal journal) {
        return of(node, journal, journal.hottest(KEYS_MAX));
    }

    /** Sorting thousands of keys each second would hold up commits. */
    static ConflictsStatus withoutKeys(final String node, final ConflictJournal journal) {
        return of(node, journal, List.of());
    }

    private static ConflictsStatus of(final String node, final ConflictJournal journal, final List<ConflictJournal.HotKey> keys) {
        return new ConflictsStatus(node, journal.sinceMs(), journal.certified(), journal.forced(), journal.behind(),
            journal.byTable().stream().map(table -> new Table(table.getKey(), table.getValue())).toList(), keys,
            journal.latest().stream().map(one -> new Conflict(one.atMs(), one.forced(), one.table(), one.keyHash(), one.key(),
                party(one.failed()), party(one.winner()))).toList());
    }

    private static Party party(final ConflictJournal.Party party) {
        return new Party(party.node(), party.seqno(), party.trxId(), party.connectionId());
    }
}
