// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.transport.tcp;

import io.carillon.group.ring.TrafficClass;
import io.carillon.group.transport.AddressBook;
import io.carillon.group.transport.EngineLoop;
import io.carillon.group.transport.LinkFrames;
import io.carillon.group.transport.LinkRefusal;
import io.carillon.group.transport.LoopTimer;

/**
 * When the mesh has to look: handshakes and links that took too long, pings and silence, addresses to dial. One
 * timer; it fires when the earliest of them is due.
 *
 * <p><b>Threading:</b> the loop's thread.
 */
final class MeshClock {
    private static final int BULK_PING_RARENESS = 5;
    private static final long LATE_NS = 1_000_000_000L;

    private final TcpMesh mesh;
    private final Links links;
    private final AddressBook book;
    private final Dialer dialer;
    private final LoopTimer timer;
    private long nextPingNs;
    private int pings;
    private boolean running;

    MeshClock(final TcpMesh mesh, final EngineLoop loop, final Links links, final AddressBook book, final Dialer dialer) {
        this.mesh = mesh;
        this.links = links;
        this.book = book;
        this.dialer = dialer;
        timer = loop.timer(this::onTimer);
    }

    void start() {
        running = true;
        listPeers(mesh.nowNs());
        nextPingNs = mesh.nowNs() + mesh.config().pingNs();
        onTimer();
    }

    void stop() {
        running = false;
        timer.cancel();
    }

    /** Something changed that may have a deadline. */
    void rearm() {
        if (!running) {
            return;
        }
        long next = Math.min(nextPingNs, links.nextDeadlineNs());
        for (final Connection c : mesh.channels().handshaking()) {
            next = Math.min(next, c.deadlineNs);
        }
        timer.deadline(mesh.isIsolated() ? next : Math.min(next, book.nextNs(links::contains)));
    }

    private void onTimer() {
        final long nowNs = mesh.nowNs();
        for (final Connection c : mesh.channels().handshaking().toArray(new Connection[0])) {
            if (nowNs - c.deadlineNs >= 0) {
                mesh.refusals().refuse(c, LinkRefusal.TOO_SLOW, "");
            }
        }
        for (final Link link : links.all()) {
            if (!link.isUp() && nowNs - link.deadlineNs >= 0) {
                links.drop(link, "not established in time");
            }
        }
        if (nowNs - nextPingNs >= 0) {
            ping(nowNs);
        }
        if (!mesh.isIsolated()) {
            book.dueNames(nowNs).forEach(dialer::lookUp);
            book.due(nowNs, links::contains).forEach(dialer::dial);
        }
        rearm();
    }

    private void listPeers(final long nowNs) {
        if (mesh.network() == 0) {
            book.list(mesh.security().listedPeers(), nowNs);
        }
    }

    private void ping(final long nowNs) {
        // After a pause of this process everybody looks silent, also on the bulk connections, which this tick may not ping.
        final boolean late = nowNs - nextPingNs > LATE_NS;
        nextPingNs = nowNs + mesh.config().pingNs();
        pings++;
        listPeers(nowNs);
        for (final Link link : links.all()) {
            if (link.isUp()) {
                link.control.revocation().or(link.bulk::revocation).ifPresent(why -> links.drop(link, why));
            }
            if (link.isUp() && late) {
                link.control.lastReadNs = nowNs;
                link.bulk.lastReadNs = nowNs;
            }
            if (link.isUp()) {
                ping(link.control, nowNs);
            }
            if (link.isUp() && pings % BULK_PING_RARENESS == 0) {
                ping(link.bulk, nowNs);
            }
        }
    }

    private void ping(final Connection c, final long nowNs) {
        final long limit = c.trafficClass == TrafficClass.BULK ? BULK_PING_RARENESS * mesh.config().silentNs() : mesh.config().silentNs();
        if (nowNs - c.lastReadNs > limit) {
            links.drop(c.link, "silent for " + (nowNs - c.lastReadNs) / 1_000_000 + " ms");
            return;
        }
        c.frame(LinkFrames.PING, nowNs);
    }
}
