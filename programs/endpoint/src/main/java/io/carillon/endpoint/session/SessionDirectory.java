// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.carillon.endpoint.cluster.ClusterSource;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.link.PeerServer;
import io.carillon.endpoint.link.ServerLinks;
import io.carillon.wsrep.ClusterMember;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the sessions that have a number, at this endpoint and at all others.
 *
 * <p><b>Threading:</b> any thread.
 */
final class SessionDirectory {
    private static final Logger LOG = LoggerFactory.getLogger(SessionDirectory.class);
    /** A KILL may be on its way when its session ends, and must not hit who has that number at another server. */
    private static final long ENDED_NS = TimeUnit.SECONDS.toNanos(10);
    private static final int ENDED_MAX = 4096;

    private record Ended(SessionNumber session, long atNs) {
    }

    private final Collection<ClientSession> open;
    private final ClusterSource cluster;
    private final ServerLinks links;
    private final ArrayDeque<Ended> ended = new ArrayDeque<>();
    /** Also of members that have left, until they fail to answer: an endpoint keeps its clients when its own server dies. */
    private final Set<String> endpoints = ConcurrentHashMap.newKeySet();
    private volatile Supplier<List<String>> guests = List::of;

    SessionDirectory(final Collection<ClientSession> open, final ClusterSource cluster, final ServerLinks links) {
        this.open = open;
        this.cluster = cluster;
        this.links = links;
        cluster.onChange(() -> endpoints.addAll(ofMembers()));
        endpoints.addAll(ofMembers());
    }

    private List<String> ofMembers() {
        return cluster.view().members().stream().filter(member -> !member.isSelf() && !member.endpoint().isEmpty())
            .map(ClusterMember::endpoint).toList();
    }

    void ended(final ClientSession session) {
        ended(SessionNumber.of(session.status(), null));
    }

    private synchronized void ended(final SessionNumber session) {
        if (ended.size() == ENDED_MAX) {
            ended.remove();
        }
        ended.add(new Ended(session, System.nanoTime()));
    }

    /** Answers for the sessions that endpoints without a server have behind {@code peers}, too. */
    void answerFor(final PeerServer peers) {
        guests = peers::guests;
        peers.onGuestLeft(line -> ended(SessionNumber.read(line).left()));
    }

    /** Those of this endpoint. */
    List<SessionNumber> here(final long number) {
        final List<SessionNumber> found = new ArrayList<>();
        for (final ClientSession session : open) {
            final ServerConnection server = session.serverOrNull();
            if (Integer.toUnsignedLong(session.id()) == number || server != null && Integer.toUnsignedLong(server.id) == number) {
                found.add(SessionNumber.of(session.status(), server));
            }
        }
        guests.get().stream().map(SessionNumber::read).filter(guest -> guest.announced() == number || guest.present() == number)
            .forEach(found::add);
        synchronized (this) {
            ended.stream().filter(one -> one.session.announced() == number && System.nanoTime() - one.atNs < ENDED_NS)
                .forEach(one -> found.add(one.session));
        }
        return found;
    }

    /** Those of all endpoints. Fails where that of a member does not answer. */
    CompletableFuture<List<SessionNumber>> everywhere(final long number, final EventLoop loop) {
        CompletableFuture<List<SessionNumber>> all = CompletableFuture.completedFuture(here(number));
        for (final String address : endpoints) {
            final CompletableFuture<List<String>> lines = new CompletableFuture<>();
            links.ask(address, loop, Long.toString(number)).addListener((final Future<List<String>> answer) -> {
                if (answer.isSuccess()) {
                    lines.complete(answer.getNow());
                } else if (ofMembers().contains(address)) {
                    lines.completeExceptionally(answer.cause());
                } else {
                    LOG.debug("the endpoint at {} has gone with its member", address, answer.cause());
                    endpoints.remove(address);
                    lines.complete(List.of());
                }
            });
            all = all.thenCombine(lines, (known, more) -> Stream.concat(known.stream(), more.stream().map(SessionNumber::read)).distinct()
                .toList());
        }
        return all.thenApply(found -> found.stream().filter(one -> !one.isTraceOf(found)).toList());
    }
}
