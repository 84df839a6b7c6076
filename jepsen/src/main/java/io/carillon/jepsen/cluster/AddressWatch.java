// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.cluster;

import io.carillon.jepsen.database.Refusal;
import io.carillon.jepsen.database.SqlDatabase;
import io.carillon.jepsen.environment.Place;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Reads in the kernel's tables which nodes have an address, a hundred times a second. While two nodes have it, it tries a write on each.
 *
 * <p><b>Threading:</b> threads of its own; the results may be read from any thread.
 */
public final class AddressWatch implements AutoCloseable {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final String SCHEMA = "carillon_jepsen_address";

    private final List<Place> places;
    private final SqlDatabase servers;
    private final String line;
    /** One idle process in each place, through whose entry in /proc its network is read. */
    private final List<Process> windows = new ArrayList<>();
    private final Set<Integer> beingTried = ConcurrentHashMap.newKeySet();
    private final List<String> violations = new CopyOnWriteArrayList<>();
    private final AtomicInteger moves = new AtomicInteger();
    private final AtomicInteger overlaps = new AtomicInteger();
    private volatile boolean isClosed;

    /** The address has been on exactly these nodes since some moment; {@code writers} have committed within that time. */
    private record Stretch(List<Integer> holders, Set<Integer> writers) {
    }

    private volatile Stretch stretch = new Stretch(List.of(), Set.of());

    AddressWatch(final List<Place> places, final SqlDatabase servers, final String address) {
        this.places = places;
        this.servers = servers;
        line = "-- " + address + "\n";
    }

    void start() {
        servers.execute(0, "", "CREATE DATABASE " + SCHEMA, "CREATE TABLE " + SCHEMA + ".tries (id BIGINT AUTO_INCREMENT PRIMARY KEY)");
        try {
            for (final Place place : places) {
                windows.add(new ProcessBuilder(place.command(List.of("cat"))).start());
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        Thread.ofPlatform().daemon().name("address-watch").uncaughtExceptionHandler((_, e) -> violations.add("nobody watches: " + e))
            .start(this::watch);
    }

    private void watch() {
        List<Integer> lastHolder = List.of();
        while (!isClosed) {
            final List<Integer> holders = holders();
            if (!holders.equals(stretch.holders)) {
                stretch = new Stretch(holders, ConcurrentHashMap.newKeySet());
                overlaps.addAndGet(holders.size() > 1 ? 1 : 0);
            }
            if (holders.size() == 1 && !holders.equals(lastHolder)) {
                moves.addAndGet(lastHolder.size());
                lastHolder = holders;
            }
            final Stretch now = stretch;
            if (holders.size() > 1) {
                holders.stream().filter(node -> !now.writers.contains(node) && beingTried.add(node))
                    .forEach(node -> Thread.ofPlatform().daemon().start(() -> tryWrite(node, now)));
            }
            LockSupport.parkNanos(POLL_NS);
        }
    }

    private List<Integer> holders() {
        return IntStream.range(0, places.size()).filter(this::holds).boxed().toList();
    }

    private boolean holds(final int node) {
        try {
            return !isClosed && Files.readString(Path.of("/proc", Long.toString(windows.get(node).pid()), "net/fib_trie")).contains(line);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void tryWrite(final int node, final Stretch begun) {
        if (commits(node) && holders().equals(begun.holders) && stretch == begun) {
            synchronized (begun.writers) {
                if (begun.writers.add(node) && begun.writers.size() == 2) {
                    violations.add("at " + LocalTime.now(ZoneId.systemDefault()) + " both " + begun.writers.stream()
                        .map(each -> places.get(each).name()).collect(Collectors.joining(" and ")) + " have the address, and commit");
                }
            }
        }
        beingTried.remove(node);
    }

    private boolean commits(final int node) {
        try {
            servers.execute(node, SCHEMA, "INSERT INTO tries VALUES ()");
            return true;
        } catch (final Refusal refusal) {
            return false;
        }
    }

    /** One line for each time that two holders took writes. */
    public List<String> violations() {
        return List.copyOf(violations);
    }

    public String summary() {
        return "it moved " + moves + " times, and was on two machines at once " + overlaps + " times";
    }

    @Override
    public void close() {
        isClosed = true;
        windows.forEach(Process::destroy);
    }
}
