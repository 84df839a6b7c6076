// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import io.carillon.group.RingReport;
import io.carillon.replicator.loss.LossReport;
import io.carillon.sidecar.admin.NodeSample;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;

/**
 * What has happened since the sidecar started. The ring keeps its views, so this keeps only what changes within a view.
 *
 * <p><b>Threading:</b> the monitor's thread.
 */
final class History {
    private static final int EVENTS_MAX = 60;

    private final Deque<Overview.Event> changes = new ArrayDeque<>();
    private ClusterView before = ClusterView.NONE;

    void viewChanged(final ClusterView view, final long timeMs) {
        for (final ClusterMember now : view.members()) {
            before.members().stream().filter(then -> then.id().equals(now.id())).findAny().ifPresent(then -> compare(then, now, timeMs));
            if (now.id().equals(view.writer()) && !now.id().equals(before.writer())) {
                add(timeMs, now.name() + " becomes the writer.");
            }
        }
        before = view;
    }

    private void compare(final ClusterMember then, final ClusterMember now, final long timeMs) {
        if (!now.comment().equals(then.comment())) {
            add(timeMs, now.name() + " is " + now.comment() + ".");
        }
        if (now.isDraining() != then.isDraining()) {
            add(timeMs, now.name() + (now.isDraining() ? " is draining." : " gets clients again."));
        }
        if (now.isReadOnly() != then.isReadOnly()) {
            add(timeMs, "The server of " + now.name() + (now.isReadOnly() ? " is read-only or locked." : " takes writes again."));
        }
        if (now.isLost() != then.isLost()) {
            add(timeMs, "The server of " + now.name() + (now.isLost() ? " is down, hangs or rejects queries." : " is back."));
        }
    }

    private void add(final long timeMs, final String text) {
        changes.addLast(new Overview.Event(timeMs, "state", text));
        if (changes.size() > EVENTS_MAX) {
            changes.removeFirst();
        }
    }

    /** The latest come first. */
    List<Overview.Event> events(final NodeSample sample) {
        final List<Overview.Event> events = new ArrayList<>();
        long number = -1;
        for (final RingReport.View view : sample.ring().views()) {
            events.add(view.primary() && view.number() == number ? new Overview.Event(view.wallMs(), "state", view.reason() + ".")
                : new Overview.Event(view.wallMs(), "view", text(view)));
            number = view.number();
        }
        events.addAll(changes);
        for (final LossReport loss : sample.status().losses()) {
            events.add(new Overview.Event(timeOf(loss), "loss", "Commits may be lost: " + loss.text()));
        }
        events.sort(Comparator.comparingLong(Overview.Event::timeMs));
        return events.reversed().stream().limit(EVENTS_MAX).toList();
    }

    /** 0 if somebody has edited the file of the reports. */
    private static long timeOf(final LossReport loss) {
        try {
            return Instant.parse(loss.time()).toEpochMilli();
        } catch (final DateTimeParseException edited) {
            return 0;
        }
    }

    private static String text(final RingReport.View view) {
        return (view.primary() ? "View " + view.number() : "No majority") + ", with "
            + String.join(", ", view.members().stream().map(RingReport.Voter::name).sorted().toList())
            + (view.came().isEmpty() ? "" : "; new: " + String.join(", ", view.came()))
            + (view.left().isEmpty() ? "" : "; gone: " + String.join(", ", view.left())) + ". Reason: " + view.reason() + ".";
    }
}
