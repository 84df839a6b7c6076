// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import io.carillon.group.AbsentPeer;
import io.carillon.group.RingReport;
import io.carillon.sidecar.admin.NodeSample;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A node that belongs to the cluster, and is not in the view.
 *
 * @param name its name, or its address if it has been in no view since this sidecar started.
 * @param sinceMs when it left the view; -1 if that is not known.
 * @param cause how it went, in a few words; may be empty.
 * @param failure why it cannot be reached now; may be empty.
 */
record MissingMember(String name, String id, String address, long sinceMs, String cause, String failure) {
    private static final String ORDERLY = "it has left the cluster, as when its server is stopped or hangs";
    private static final String SILENT = "it has stopped answering, so it hangs, is cut off, or its machine is down";
    private static final long SAME_EVENT_MS = 2000;

    /**
     * A node that has crashed or is cut off is missing for as long as this node looks for it. One that has left in order is missing only
     * if {@code wsrep_cluster_address} names it: an arbitrator that has asked for a backup is not missed.
     */
    static List<MissingMember> of(final NodeSample sample) {
        final RingReport ring = sample.ring();
        final Map<String, MissingMember> missing = new LinkedHashMap<>();
        final List<MissingMember> unnamed = new ArrayList<>();
        for (final AbsentPeer peer : sample.absent()) {
            final MissingMember former = former(ring, peer.memberId(), peer.address(), peer.failure());
            if (former != null && (peer.isConfigured() || !former.cause.equals(ORDERLY))) {
                missing.putIfAbsent(former.name, former);
            } else if (former == null && peer.isConfigured() && !isMember(ring, peer.memberId())) {
                unnamed.add(new MissingMember(peer.address(), "", peer.address(), -1, "", peer.failure()));
            }
        }
        // The link to a node that hangs or is cut off outlasts its membership by some seconds.
        for (final RingReport.Link link : ring.links()) {
            final MissingMember former = former(ring, link.id(), link.address(), "");
            if (former != null && !former.cause.equals(ORDERLY)) {
                missing.putIfAbsent(former.name, former);
            }
        }
        // After a restart the log knows the voters' names, and the configuration their addresses, but nothing says which has which.
        final List<String> voters = sample.status().missing().stream().filter(name -> !missing.containsKey(name)).toList();
        voters.forEach(name -> missing.put(name, new MissingMember(name, "", "", -1, "", "")));
        if (voters.size() < unnamed.size()) {
            voters.forEach(missing::remove);
            unnamed.forEach(one -> missing.put(one.name, one));
        }
        ring.members().forEach(member -> missing.remove(member.name()));
        return List.copyOf(missing.values());
    }

    private static boolean isMember(final RingReport ring, final String id) {
        return ring.members().stream().anyMatch(member -> member.id().equals(id));
    }

    /** Null unless the member {@code id} was in a view of this node, and is not in the last one. */
    private static @Nullable MissingMember former(final RingReport ring, final String id, final String address, final String failure) {
        RingReport.View without = null;
        for (final RingReport.View view : ring.views().reversed()) {
            final Optional<RingReport.Voter> voter = view.members().stream().filter(member -> member.id().equals(id)).findAny();
            if (voter.isPresent()) {
                final String name = voter.get().name();
                return without == null ? null : new MissingMember(name, id, address, without.wallMs(),
                    cause(ring, name, without), failure);
            }
            without = view;
        }
        return null;
    }

    /** The view's reason may only be that another member has noticed it first, so this node's own link tells. */
    private static String cause(final RingReport ring, final String name, final RingReport.View view) {
        if (view.reason().contains(name + " leaves")) {
            return ORDERLY;
        }
        final boolean wasClosed = ring.faults().stream().anyMatch(fault -> fault.node().equals(name)
            && Math.abs(fault.wallMs() - view.wallMs()) <= SAME_EVENT_MS && fault.why().matches("(?i).*(closed|reset|broken pipe).*"));
        return wasClosed ? "its connection was closed, as after a crash" : SILENT;
    }

    boolean hasLeft() {
        return cause.equals(ORDERLY);
    }

    boolean isSilent() {
        return cause.equals(SILENT);
    }
}
