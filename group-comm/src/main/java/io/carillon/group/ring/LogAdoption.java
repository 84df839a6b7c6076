// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.ring;

import io.carillon.group.message.Configuration;
import io.carillon.group.message.ControlMessage;
import io.carillon.group.message.Lineage;

/**
 * Keeps of the own log what the winner's log holds too. Before an entry goes that may have been acknowledged, the owner saves it
 * (docs/internals/ring.md, sections 4 and 12).
 */
final class LogAdoption {
    private final RingMachine machine;
    private final LogTail tail;
    private final ControlMessage.Install install;

    LogAdoption(final RingMachine machine, final ControlMessage.Install install) {
        this.machine = machine;
        this.tail = machine.tail;
        this.install = install;
    }

    void adopt() {
        final Configuration latest = tail.configurations().latest();
        final Configuration view = install.view();
        if (latest == null) {
            checkServer(wasMissed(view));
            machine.catchUp.startOver("the log holds no view of a group");
        } else if (!latest.group().equals(view.group())) {
            final String why = "the log belongs to group " + latest.group() + ", the other members to group " + view.group();
            abandonAfter(tail.log().baseSeqno(), why);
            checkServer(latest.foundedEpoch() != view.foundedEpoch());
            machine.catchUp.startOver(why);
        } else {
            adoptWithinGroup(latest, view);
        }
    }

    private void adoptWithinGroup(final Configuration latest, final Configuration view) {
        final Lineage own = latest.knownLineage();
        final Lineage theirs = view.knownLineage();
        final boolean isAnew = latest.foundedEpoch() != view.foundedEpoch();
        final long common = tail.table().common(own, install.table(), theirs);
        final boolean sharesEntry = common >= tail.log().baseIndex() && common > 0;
        final long forkSeqno = Math.min(own.forkSeqno(theirs), install.winnerSeqno());
        final long commonSeqno = sharesEntry ? tail.seqnoAt(common) : isAnew ? Math.min(forkSeqno, own.doubtfulAfter(theirs)) : forkSeqno;
        final boolean lacksStable = commonSeqno < tail.stableSeqno() || sharesEntry && common < tail.stable();
        final String why = isAnew && sharesEntry
            ? "the group was founded anew from an older state: entries after " + common + " are not in it"
            : "the group continued from an older state: its history differs after seqno " + commonSeqno;
        // Where a ring of restarted members replaced the end of this log, one of them may have forgotten that it acknowledged it.
        final Lineage.Restart restart = theirs.firstMissingIn(own);
        if (lacksStable || isAnew && sharesEntry || restart != null && machine.rules.doubtsTail(restart.seqno() <= commonSeqno + 1)) {
            abandonAfter(commonSeqno, why);
        }
        checkServer(isAnew || restart != null && restart.seqno() <= machine.appliedSeqno);
        if (!sharesEntry) {
            machine.catchUp.startOver("the log shares no entry with the group's log, which ends at " + install.winnerEnd());
        } else if (lacksStable || isAnew && common < tail.log().indexOfSeqno(machine.appliedSeqno)) {
            machine.catchUp.startOver(why);
        } else {
            tail.truncateAfter(common);
        }
    }

    /** Tells whether the group restarted without this node. Its data may be of another history then, and no log is left to tell. */
    private boolean wasMissed(final Configuration view) {
        return view.knownLineage().formerVoters().stream()
            .anyMatch(former -> !former.awaited() && former.name().equals(machine.config.name()));
    }

    private void abandonAfter(final long seqno, final String why) {
        if (machine.rules.savesAbandoned(seqno < tail.log().endSeqno())) {
            machine.effects.losses().abandoning(seqno, tail.stableSeqno(), why);
        }
    }

    /** Tells the owner if its server has data that the group's history lacks, or may lack where that history has {@code forked}. */
    private void checkServer(final boolean forked) {
        final long applied = machine.appliedSeqno;
        if (install.view().group().equals(machine.history) && applied > tail.log().endSeqno()
            && (forked || applied > install.winnerSeqno())) {
            machine.effects.losses().serverAhead(tail.log().endSeqno(), applied);
        }
        if (applied > install.winnerSeqno()) {
            machine.historyDiffers("seqno " + applied + " is applied here, but the group's history ends at " + install.winnerSeqno());
        } else if (forked && applied > tail.log().endSeqno()) {
            machine.historyDiffers("the group was founded anew or restarted; seqno " + applied + " is applied here, but its history is"
                + " unknown: the log lost all entries after " + tail.log().endSeqno());
        }
    }
}
