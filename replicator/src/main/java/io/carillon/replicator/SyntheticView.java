// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.certification.Origin;
import io.carillon.group.Check;
import io.carillon.group.EntryKind;
import io.carillon.group.LogEntry;
import io.carillon.group.RingView;
import io.carillon.group.ViewReader;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.Member;
import io.carillon.wsrep.View;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * The view that a server begins with behind its position, before it is given what it missed.
 *
 * <p>A server gives up the open streaming transactions of whoever is not in a view, and all of them when two views in a row have the
 * same members: then nobody was primary in between. So this one has the members of the next view, everybody who wrote before that, and the
 * server itself under an id that no other view has.
 */
final class SyntheticView {
    private final ReplicatorContext node;
    private final ViewReader views;
    private final Map<String, Member> members = new TreeMap<>();

    SyntheticView(final ReplicatorContext node, final ViewReader views) {
        this.node = node;
        this.views = views;
    }

    /** As of {@code position}, for a server that entered with {@code joinView}. */
    View at(final Gtid position, final RingView joinView) {
        final UUID own = node.local.session.session();
        final RingView next = next(position.seqno(), joinView);
        final View shown = node.toView(next, position);
        for (final Member member : shown.members()) {
            add(member);
        }
        members.remove(own.toString());
        final UUID standIn = new UUID(own.getMostSignificantBits(), own.getLeastSignificantBits() ^ 1L << 32);
        final Member self = new Member(standIn, node.local.session.name(), node.local.session.incoming());
        add(self);
        final List<Member> all = List.copyOf(members.values());
        return new View(position, next.number(), View.Status.PRIMARY, all.indexOf(self), shown.protocol(), all, shown.isMixed(),
            shown.mySqlVersions());
    }

    private void add(final Member member) {
        members.put(member.id().toString(), member);
    }

    /** The first view behind {@code seqno}; takes in who wrote before it. */
    private RingView next(final long seqno, final RingView joinView) {
        final LogEntry entry = new LogEntry();
        final Origin origin = new Origin();
        for (long index = node.log().indexOfSeqno(seqno + 1); index > 0 && index < joinView.index(); index++) {
            Check.that(node.log().read(index, entry), "a server is fed from a log that holds what it missed", index, joinView.index());
            if (entry.kind == EntryKind.VIEW) {
                return views.read(entry);
            }
            if (entry.kind == EntryKind.WRITE_SET && origin.read(entry.payload)) {
                add(new Member(new UUID(origin.sessionMsb, origin.sessionLsb), "", ""));
            }
        }
        return joinView;
    }
}
