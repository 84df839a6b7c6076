// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.group.Group;
import io.carillon.group.MemberId;
import io.carillon.group.RingView;
import io.carillon.replicator.members.MemberState;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.SubmissionQueue;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code evs.evict}: an ordered record names a member that is to leave. It does so by itself; the others link no more to its process, so
 * that they go on without it where it hangs (docs/internals/replication.md, section 3).
 */
final class Eviction {
    private static final Logger LOG = LoggerFactory.getLogger(Eviction.class);

    /** An operator waits until {@code member} is gone. */
    private record Asked(MemberId member, Consumer<String> answer) {
    }

    private final ReplicatorContext node;
    private final AutoEviction automatic;
    private final List<Asked> open = new ArrayList<>();

    Eviction(final ReplicatorContext node) {
        this.node = node;
        automatic = new AutoEviction(node);
    }

    AutoEviction automatic() {
        return automatic;
    }

    /** Has {@code member} leave. {@code answer} hears null once it is in the view no more, else why not. */
    void ask(final MemberId member, final Consumer<String> answer) {
        final long life = node.group.life(member);
        if (!node.isActive()) {
            answer.accept("this node is in no primary view, and only members of one can evict others");
        } else if (life == 0) {
            answer.accept("this node has no link to it, so the view will change without an eviction; repeat the command if it returns");
        } else {
            open.add(new Asked(member, answer));
            node.send(new Control.Evict(member, life), SubmissionQueue.NOBODY);
        }
    }

    /** The record is stable. Tells whether it means this node. */
    boolean ordered(final String by, final Control.Evict evict) {
        final MemberState evicted = node.state.member(evict.member());
        if (evicted != null) {
            LOG.info("{} is evicted: evs.evict was set on {}", evicted.name(), by);
        }
        if (means(evict, node.group)) {
            answer(evict.member(), null);
            return true;
        }
        node.group.evict(evict.member(), evict.life());
        return false;
    }

    /** Whether it is about the member of {@code group} that reads it, and not about a former life of that. */
    static boolean means(final Control.Evict evict, final Group group) {
        return evict.member().equals(group.self()) && (evict.life() == Control.Evict.ANY_LIFE || evict.life() == group.life(group.self()));
    }

    /** A primary view: whoever is not in it is gone. */
    void view(final RingView view) {
        automatic.view(view);
        for (final Asked asked : List.copyOf(open)) {
            if (node.state.member(asked.member) == null) {
                answer(asked.member, null);
            }
        }
    }

    /** A record was not sent. */
    void rejected(final Control control) {
        if (control instanceof Control.Evict evict) {
            answer(evict.member(), "this node lost the primary view before it could send the eviction");
        }
    }

    /** This node is in no primary view any more. */
    void primaryLost() {
        automatic.primaryLost();
        List.copyOf(open).forEach(asked -> answer(asked.member,
            "this node lost the primary view: without that member the others may have no majority"));
    }

    /** Nobody waits any more. */
    void forget() {
        open.clear();
    }

    private void answer(final MemberId member, final String why) {
        for (final Asked asked : List.copyOf(open)) {
            if (asked.member.equals(member)) {
                open.remove(asked);
                asked.answer.accept(why);
            }
        }
    }
}
