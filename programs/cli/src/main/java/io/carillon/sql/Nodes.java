// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The nodes on which a command works. Each runs its part of a step in a thread of its own. */
public final class Nodes implements AutoCloseable {
    private static final long WATCH_PERIOD_MS = 500;

    /** One node's part of a step. */
    public interface Read<T> {
        T on(Server node) throws StepFailure;
    }

    /** The same without a result. */
    public interface Action {
        void on(Server node) throws StepFailure;
    }

    private final List<Server> nodes;
    private final ExecutorService threads = Executors.newCachedThreadPool(Thread.ofPlatform().daemon().factory());

    public Nodes(final List<Server> nodes) {
        this.nodes = new ArrayList<>(nodes);
    }

    public List<Server> all() {
        return List.copyOf(nodes);
    }

    /** The nodes in groups whose definitions can be compared as text. */
    public Collection<List<Server>> bySeries() {
        return nodes.stream().collect(Collectors.groupingBy(Server::series, LinkedHashMap::new, Collectors.toList())).values();
    }

    public boolean areOfOneSeries() {
        return bySeries().size() <= 1;
    }

    public void remove(final Server node) {
        nodes.remove(node);
        node.disconnect();
    }

    @Override
    public void close() {
        all().forEach(this::remove);
        threads.shutdown();
    }

    /** Resets all nodes, removes those that are unusable, and returns why each of these is. */
    public Map<Server, StepFailure> resetAll() throws InterruptedException {
        final Map<Server, StepFailure> failures = new LinkedHashMap<>();
        run(nodes, null, node -> {
            node.reset();
            return node;
        }, failures);
        failures.keySet().forEach(this::remove);
        return failures;
    }

    public void forEach(final Action action) throws StepFailure, InterruptedException {
        read(node -> {
            action.on(node);
            return node;
        });
    }

    /** The results in the order of the nodes. If one node fails, the others finish before that failure is thrown. */
    public <T> Map<Server, T> read(final Read<T> read) throws StepFailure, InterruptedException {
        return read(nodes, null, read);
    }

    /** The same on some nodes. A slow read gives way to DDL that waits for {@code table}. */
    public <T> Map<Server, T> read(final List<Server> some, final @Nullable String table, final Read<T> read)
        throws StepFailure, InterruptedException {
        final Map<Server, StepFailure> failures = new LinkedHashMap<>();
        final Map<Server, T> results = run(some, table, read, failures);
        if (!failures.isEmpty()) {
            throw failures.values().iterator().next();
        }
        return results;
    }

    private <T> Map<Server, T> run(final List<Server> some, final @Nullable String table, final Read<T> read,
        final Map<Server, StepFailure> failures) throws InterruptedException {
        final Map<Server, Future<T>> running = new LinkedHashMap<>();
        some.forEach(node -> running.put(node, threads.submit(() -> read.on(node))));
        final Map<Server, T> results = new LinkedHashMap<>();
        for (final Map.Entry<Server, Future<T>> each : running.entrySet()) {
            try {
                results.put(each.getKey(), await(each.getValue(), running, table));
            } catch (final ExecutionException failure) {
                if (!(failure.getCause() instanceof final StepFailure cause)) {
                    throw new IllegalStateException(failure.getCause());
                }
                failures.put(each.getKey(), cause);
            }
        }
        return results;
    }

    private static <T> T await(final Future<T> result, final Map<Server, Future<T>> running, final @Nullable String table)
        throws ExecutionException, InterruptedException {
        while (true) {
            try {
                return result.get(WATCH_PERIOD_MS, TimeUnit.MILLISECONDS);
            } catch (final TimeoutException slow) {
                running.forEach((node, other) -> {
                    if (!other.isDone()) {
                        node.watch(table);
                    }
                });
            }
        }
    }

    /** Gives nodes that share a name their addresses as names. */
    public void makeNamesDistinct() {
        nodes.stream().collect(Collectors.groupingBy(Server::name)).values().stream().filter(namesakes -> namesakes.size() > 1)
            .flatMap(List::stream).forEach(Server::nameByAddress);
    }
}
