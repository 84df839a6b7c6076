// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cluster;

import io.carillon.service.process.ListenAddress;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where an endpoint without a server finds the members' endpoints. A name stands for all its addresses, and is looked up again while
 * somebody asks. Addresses from views are not used: in Kubernetes they may soon belong to another cluster.
 *
 * <p><b>Threading:</b> any thread; names are looked up on a thread of their own.
 */
final class Seeds {
    private static final long FRESH_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Supplier<List<ListenAddress>> names;
    /** Decides the order, so that not all endpoints ask the same member first. */
    private final int salt = ThreadLocalRandom.current().nextInt() | 1;
    private final Map<ListenAddress, List<String>> found = new ConcurrentHashMap<>();
    private final Set<ListenAddress> beingLookedUp = ConcurrentHashMap.newKeySet();
    private volatile long askedNs = System.nanoTime() - FRESH_NS;
    private volatile String failure = "none has ended yet";

    Seeds(final Supplier<List<ListenAddress>> names) {
        this.names = names;
    }

    /** As of the last look-ups. A name that has lost its addresses keeps the former ones, since the name server may be what fails. */
    List<String> addresses() {
        if (System.nanoTime() - askedNs >= FRESH_NS) {
            askedNs = System.nanoTime();
            found.keySet().retainAll(names.get());
            names.get().stream().filter(beingLookedUp::add)
                .forEach(name -> Thread.ofVirtual().name("resolve-seed").start(() -> lookUp(name)));
        }
        return found.values().stream().flatMap(List::stream).distinct()
            .sorted(Comparator.comparingInt(address -> address.hashCode() * salt)).toList();
    }

    private void lookUp(final ListenAddress name) {
        try {
            found.put(name, Stream.of(InetAddress.getAllByName(name.host()))
                .map(address -> name.at(NetUtil.toAddressString(address)).toString()).toList());
        } catch (final UnknownHostException e) {
            failure = "the name '" + name.host() + "' has no address";
        } finally {
            beingLookedUp.remove(name);
        }
    }

    /** Why a look-up has failed last, for as long as no endpoint was asked. */
    String failure() {
        return failure;
    }

    @Override
    public String toString() {
        return names.get().stream().map(ListenAddress::toString).collect(Collectors.joining(", "));
    }
}
