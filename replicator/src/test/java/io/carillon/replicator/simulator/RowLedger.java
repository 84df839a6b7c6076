// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import io.carillon.group.LossListener;
import io.carillon.wsrep.Gtid;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * Judges each snapshot: it must not replace the last copy of an acknowledged row without a word about that very loss. Either the operator
 * has given up that node's data; or the operator has bootstrapped other databases in its place, and a node has reported the row's seqno.
 * No report excuses a snapshot from another cluster that began without databases.
 */
final class RowLedger {
    private final OperatorRun run;
    private final Map<Integer, Gtid> acknowledged = new HashMap<>();
    private final Set<UUID> begunEmpty = new HashSet<>();
    /** The rows that a node which had them has reported as lost. */
    private final BitSet told = new BitSet();
    private int rows;

    RowLedger(final OperatorRun run) {
        this.run = run;
    }

    int newRow() {
        return rows++;
    }

    void acknowledged(final int row, final Gtid position) {
        acknowledged.put(row, position);
    }

    void begun(final UUID cluster, final DataVolume founder) {
        if (founder.rows.isEmpty()) {
            begunEmpty.add(cluster);
        }
    }

    void replacing(final OperatedNode node, final DataVolume snapshot) {
        final BitSet lost = (BitSet) node.volume.rows.clone();
        lost.andNot(snapshot.rows);
        if (lost.isEmpty() || node.volume.isGivenUp) {
            return;
        }
        final UUID cluster = snapshot.position.uuid();
        run.require(cluster.equals(node.volume.position.uuid()) || !begunEmpty.contains(cluster),
            "a cluster that began without databases replaces the rows " + lost + " of " + node.name);
        run.nodes.stream().filter(other -> other != node).forEach(other -> lost.andNot(other.volume.rows));
        lost.stream().filter(acknowledged::containsKey).forEach(row -> {
            run.require(told.get(row), node.name + " loses the last copy of row " + row + " at " + acknowledged.get(row) + " in silence");
            run.met(OperatorMark.LOSS_REPORTED);
        });
    }

    LossListener reportsOf(final OperatedNode node) {
        return new LossListener() {
            @Override
            public void abandoning(final long afterSeqno, final long stableSeqno, final String why) {
                report(node, afterSeqno, node.group.log().endSeqno());
            }

            @Override
            public void superseded(final Gtid data, final UUID group) {
                report(node, -1, Long.MAX_VALUE);
            }

            @Override
            public void serverAhead(final long loggedSeqno, final long appliedSeqno) {
                report(node, loggedSeqno, appliedSeqno);
            }
        };
    }

    private void report(final OperatedNode node, final long afterSeqno, final long lastSeqno) {
        run.note(node.name + " reports the loss of the seqnos after " + afterSeqno + " up to " + lastSeqno);
        acknowledged.forEach((row, position) -> {
            if (node.volume.rows.get(row) && position.seqno() > afterSeqno && position.seqno() <= lastSeqno) {
                told.set(row);
            }
        });
    }
}
