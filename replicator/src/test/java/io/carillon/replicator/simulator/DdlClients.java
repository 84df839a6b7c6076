// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** The clients of one server that send long DDL statements, and the writers that it holds back for such a statement. */
final class DdlClients {
    /** Further writers give up at once, as after {@code lock_wait_timeout}. Otherwise they would take up all of a server's clients. */
    private static final int HELD_MAX = 6;
    private static final long FATE_TIMEOUT_NS = 500_000_000L;

    private record Held(long call, int tables, Runnable send) {
    }

    private final SimulatedServer server;
    private final ServerHost host;
    private final ServerDdl ddl;
    private final DdlWorkload workload;
    private final NodeMarks marks;
    private final List<Held> held = new ArrayList<>();
    /** Calls by their seqno, whose statements have ended here and whose clients wait for the release. */
    private final TreeMap<Long, Long> waiting = new TreeMap<>();
    /** The client of this seqno gets no answer before the release; -1: none. */
    private long promised = -1;
    private long lastCall;

    DdlClients(final SimulatedServer server, final ServerHost host, final ServerDdl ddl) {
        this.server = server;
        this.host = host;
        this.ddl = ddl;
        workload = host.nodes().ddl();
        marks = host.nodes().marks();
        if (workload.happens()) {
            server.later(workload.nextNs(), this::alter);
        }
    }

    private void alter() {
        if (!host.isHealed()) {
            if (!server.clients().isOpen(lastCall)) {
                lastCall = server.clients().alterTable();
            }
            server.later(workload.nextNs(), this::alter);
        }
    }

    /** Tells whether a writer of {@code tables} would have to wait, and gives up. */
    boolean refuses(final int tables) {
        return held.size() >= HELD_MAX && ddl.holds(tables);
    }

    /** Runs {@code send} as soon as the write set of {@code call} may leave. */
    void send(final long call, final int tables, final Runnable send) {
        if (ddl.holds(tables)) {
            marks.hit(NodeMark.WRITER_HELD);
            held.add(new Held(call, tables, send));
        } else {
            send.run();
        }
    }

    /** The statement {@code seqno} of a client of this server is about to open. */
    void promise(final long seqno) {
        promised = seqno > ddl.inGroup().released() ? seqno : promised;
    }

    long promised() {
        return promised;
    }

    /** The statement of {@code call} has ended on this server. */
    void ended(final long seqno, final long call) {
        if (promised != seqno) {
            answer(seqno, call);
            return;
        }
        marks.hit(NodeMark.DDL_CLIENT_WAITED);
        waiting.put(seqno, call);
        server.later(FATE_TIMEOUT_NS, () -> giveUp(seqno));
    }

    /** A server in a primary view never gives up: that would hide a release that does not come. */
    private void giveUp(final long seqno) {
        if (!server.isOpen() && waiting.containsKey(seqno)) {
            server.clients().lost(waiting.remove(seqno));
            if (promised == seqno && waiting.isEmpty()) {
                promised = -1;
                ddl.tellSidecar();
            }
        }
    }

    private void answer(final long seqno, final long call) {
        server.clients().decided(call, seqno, true);
        host.nodes().answeredDdl(seqno);
    }

    /** A statement has ended, or the group has said something new. */
    void goOn() {
        if (promised >= 0 && promised <= ddl.inGroup().released()) {
            promised = -1;
            ddl.tellSidecar();
        }
        while (promised < 0 && !waiting.isEmpty()) {
            answer(waiting.firstKey(), waiting.pollFirstEntry().getValue());
        }
        for (final Held writer : List.copyOf(held)) {
            if (!ddl.holds(writer.tables) && held.remove(writer)) {
                if (server.isOpen()) {
                    writer.send.run();
                } else {
                    server.clients().lost(writer.call);
                }
            }
        }
    }
}
