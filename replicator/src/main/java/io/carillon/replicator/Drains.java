// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.replicator.members.MemberState;
import io.carillon.replicator.message.Control;
import io.carillon.replicator.submission.SubmissionQueue;
import io.carillon.wsrep.Metric;
import io.carillon.wsrep.MetricSink;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code carillon drain}: an ordered record says that a member's server is to get no more clients of endpoints, or may have some again. A
 * member keeps that over changes of the view, and forgets it when it leaves. The lease of {@code carillon alter} drains its node in the
 * same way, but only for as long as it lasts.
 */
final class Drains {
    private static final Logger LOG = LoggerFactory.getLogger(Drains.class);

    private record Asked(Control.Drain drain, Consumer<@Nullable String> answer) {
    }

    private final ReplicatorContext node;
    private final List<Asked> open = new ArrayList<>();
    private boolean isLeased;
    /** This node is drained by the lease alone, and by no operator. */
    private boolean endsWithLease;

    Drains(final ReplicatorContext node) {
        this.node = node;
    }

    /** Has the group know. {@code answer} hears null once it does, else why not. */
    void ask(final MemberState member, final boolean on, final Consumer<@Nullable String> answer) {
        if (!node.isActive()) {
            answer.accept("this node is in no primary view, and only members of one can drain a server");
        } else if (!member.hasServer()) {
            answer.accept(member.name() + " is an arbitrator, without a server");
        } else {
            final Control.Drain drain = new Control.Drain(member.id(), on);
            open.add(new Asked(drain, answer));
            node.send(drain, SubmissionQueue.NOBODY);
        }
    }

    /** What the server last said of its lease. {@link LocalStateAnnouncer} tells the group of a change. */
    void leased(final boolean isHeld, final boolean drains) {
        isLeased = isHeld;
        if (drains && !node.local.isDraining) {
            node.local.isDraining = true;
            endsWithLease = true;
        } else if (!drains && endsWithLease) {
            node.local.isDraining = false;
            endsWithLease = false;
        }
    }

    /** Tells {@code carillon alter} what SQL does not show otherwise. Without a lease the status variables stay those of Galera. */
    void addTo(final MetricSink sink) {
        final MemberState self = isLeased && node.isActive() ? node.state.member(node.self()) : null;
        if (self != null) {
            final String drain = !self.isDraining() ? "none" : node.local.isDraining && !endsWithLease ? "operator" : "lease";
            sink.add(Metric.LEASED_NODE, "writer=" + node.self().equals(node.state.writer()) + " drain=" + drain + " clients="
                + self.clients() + " log_full=" + node.logIsAlmostFull);
        }
    }

    /** The record is stable; {@code own}: this node sent it. */
    void ordered(final Control.Drain drain, final boolean own) {
        final MemberState member = node.state.member(drain.member());
        if (member != null && member.isDraining() != drain.on()) {
            LOG.info(drain.on() ? "{} is drained: endpoints send its clients to other servers" : "{} may have clients of endpoints again",
                member.name());
        }
        node.state.drain(drain.member(), drain.on());
        // This node's own announcement is no operator's word, and the lease may have ended since it was sent.
        final boolean isAnnouncement = own && open.stream().noneMatch(asked -> asked.drain.equals(drain));
        if (drain.member().equals(node.self()) && !isAnnouncement) {
            node.local.isDraining = drain.on();
            endsWithLease = false;
        }
        if (own) {
            answer(drain, member == null ? "it has left the group" : null);
        }
    }

    /** The record was not sent. */
    void rejected(final Control control) {
        if (control instanceof Control.Drain drain) {
            answer(drain, "this node lost the primary view before it could tell the others");
        }
    }

    private void answer(final Control.Drain drain, final @Nullable String why) {
        for (final Asked asked : List.copyOf(open)) {
            if (asked.drain.equals(drain)) {
                open.remove(asked);
                asked.answer.accept(why);
            }
        }
    }
}
