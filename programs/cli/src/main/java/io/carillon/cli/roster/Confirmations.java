// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.roster;

import io.carillon.setup.roster.Gossip;
import io.carillon.setup.roster.RosterMember;
import io.carillon.setup.roster.RosterMessages.MemberRecord;
import io.carillon.setup.roster.RosterMessages.Roster;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** Waits until all members have confirmed a change of the roster. */
final class Confirmations {
    @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "30",
        description = "How long to wait for a member's confirmation; default: ${DEFAULT-VALUE}.")
    private long timeoutS;

    /** The ids that are still {@code behind} when nobody has confirmed anything for the timeout; none if all have confirmed. */
    List<String> await(final RosterMember member, final Function<Roster, List<String>> behind) throws IOException {
        Roster before = Roster.getDefaultInstance();
        long changedNs = System.nanoTime();
        while (true) {
            new Gossip(member).withAll();
            final MemberRecord own = member.advance();
            RosterMember.entryOf(own);
            if (!own.getRoster().equals(before)) {
                before = own.getRoster();
                changedNs = System.nanoTime();
            }
            final List<String> ids = behind.apply(before);
            if (ids.isEmpty() || System.nanoTime() - changedNs > TimeUnit.SECONDS.toNanos(Math.max(1, timeoutS))) {
                return ids;
            }
            Transcript.pause();
        }
    }
}
