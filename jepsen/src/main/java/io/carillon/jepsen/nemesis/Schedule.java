// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.nemesis;

import io.carillon.jepsen.cluster.Cluster;
import io.carillon.wsrep.text.SavedText;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Faults with their times and nodes. Its text can be given to a later run. */
public final class Schedule {
    /** One fault, in milliseconds since the clients began. */
    public record Event(long atMs, long endMs, Fault fault, List<Integer> nodes) {
        private static final Pattern TEXT = Pattern.compile("(\\d+)-(\\d+) ms ([a-z-]+) ((?:n\\d+ ?)+)");

        static Event of(final String line) {
            final Matcher parts = TEXT.matcher(line);
            if (!parts.matches()) {
                throw new IllegalStateException("'" + line + "' is no event of a schedule, such as '2000-5000 ms kill n1 n3'");
            }
            final Event event = new Event(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)),
                Fault.named(parts.group(3)),
                List.of(parts.group(4).strip().split(" ")).stream().map(name -> Integer.parseInt(name.substring(1)) - 1).toList());
            if (event.endMs < event.atMs) {
                throw new IllegalStateException("'" + line + "' ends before it begins");
            }
            return event;
        }

        /** Its nodes, such as {@code n1 n3}. */
        public String names() {
            return nodes.stream().map(node -> "n" + (node + 1)).collect(Collectors.joining(" "));
        }

        @Override
        public String toString() {
            return atMs + "-" + endMs + " ms " + fault.label() + " " + names();
        }
    }

    private static final long LEAST_MS = 1000;
    private static final int VARIES_MS = 5000;

    private final List<Event> events;

    private Schedule(final List<Event> events) {
        this.events = List.copyOf(events);
    }

    /** Lines as {@link #toString} writes them, and comments that begin with {@code #}. */
    public static Schedule parse(final String text) {
        return new Schedule(text.lines().map(SavedText::strip).filter(line -> !line.isEmpty() && !line.startsWith("#")).map(Event::of)
            .toList());
    }

    /** Tells whether there is a fault of that sort. */
    public boolean includes(final Predicate<Fault> sort) {
        return events.stream().anyMatch(event -> sort.test(event.fault));
    }

    /** Throws if a cluster of {@code nodes} cannot have one of these faults. */
    public void requireNodes(final int nodes) {
        for (final Event event : events) {
            event.fault.requireNodes(nodes);
            if (event.nodes.stream().anyMatch(node -> node < 0 || node >= nodes)) {
                throw new IllegalStateException("'" + event + "' names a node that there is not: there are " + nodes);
            }
        }
    }

    /**
     * Faults of these kinds one after the other, with some time between; with {@code together} each kind has a row of its own. Long DDL
     * always has one, and changes nothing in the others.
     */
    public static Schedule compose(final Random random, final List<Fault> faults, final int nodes, final long lengthMs,
        final boolean together) {
        final List<Event> events = new ArrayList<>();
        // Always the same one: what a majority of disks has had must be on one of the others.
        final List<Integer> replaced = choose(random, Fault.REPLACE, nodes);
        final List<Fault> others = faults.stream().filter(fault -> !fault.isDdl()).toList();
        final List<Supplier<Fault>> rows = new ArrayList<>();
        if (together) {
            others.forEach(fault -> rows.add(() -> fault));
        } else if (!others.isEmpty()) {
            rows.add(() -> others.get(random.nextInt(others.size())));
        }
        if (faults.contains(Fault.LONG_DDL)) {
            rows.add(() -> Fault.LONG_DDL);
        }
        for (final Supplier<Fault> row : rows) {
            long nowMs = LEAST_MS + random.nextInt(VARIES_MS);
            while (nowMs < lengthMs) {
                final Fault fault = row.get();
                final long endMs = nowMs + LEAST_MS + random.nextInt(VARIES_MS);
                events.add(new Event(nowMs, endMs, fault,
                    fault == Fault.REPLACE ? replaced : choose(random, fault, nodes)));
                nowMs = endMs + LEAST_MS + random.nextInt(VARIES_MS);
            }
        }
        return new Schedule(events);
    }

    /** The same faults, each on less than half of {@code nodes}, unless its kind needs more. */
    public Schedule onMinority(final Random random, final int nodes) {
        return new Schedule(events.stream().map(event -> {
            final List<Integer> hit = new ArrayList<>(event.nodes);
            while (hit.size() > Math.max(event.fault.least(nodes), (nodes - 1) / 2)) {
                hit.remove(random.nextInt(hit.size()));
            }
            return new Event(event.atMs, event.endMs, event.fault, hit);
        }).toList());
    }

    private static List<Integer> choose(final Random random, final Fault fault, final int nodes) {
        final List<Integer> all = new ArrayList<>(IntStream.range(0, nodes).boxed().toList());
        Collections.shuffle(all, random);
        final int least = fault.least(nodes);
        final List<Integer> chosen = all.subList(0, least + random.nextInt(fault.most(nodes) - least + 1));
        return fault == Fault.MAJORITY_RING ? List.copyOf(chosen) : chosen.stream().sorted().toList();
    }

    /**
     * As {@link #play}, but one fault after the other, each with its length and the rest before it. After each, {@code goesOn} may wait,
     * and tells whether there is to be another one.
     */
    public void playInTurn(final Cluster cluster, final BiConsumer<String, String> witness, final BooleanSupplier goesOn)
        throws InterruptedException {
        long lastEndMs = 0;
        for (final Event event : otherEvents().stream().sorted(Comparator.comparingLong(Event::atMs)).toList()) {
            final long restMs = Math.max(0, event.atMs - lastEndMs);
            new Schedule(List.of(new Event(restMs, restMs + event.endMs - event.atMs, event.fault, event.nodes))).play(cluster, witness);
            if (!goesOn.getAsBoolean()) {
                return;
            }
            lastEndMs = event.endMs;
        }
    }

    /** Lets it happen to the cluster, and tells {@code witness} of each beginning and end. Returns after the last end. */
    public void play(final Cluster cluster, final BiConsumer<String, String> witness) throws InterruptedException {
        final long startNs = System.nanoTime();
        final List<Runnable> acts = new ArrayList<>();
        final List<Long> timesMs = new ArrayList<>();
        final List<Event> open = new ArrayList<>();
        for (final Event event : otherEvents()) {
            timesMs.add(event.atMs);
            acts.add(() -> {
                witness.accept(event.fault.label(), event.names());
                open.add(event);
                event.fault.begin(cluster, event.nodes);
            });
            timesMs.add(event.endMs);
            acts.add(() -> {
                open.remove(event);
                event.fault.end(cluster, event.nodes);
                if (event.fault.isOfNetwork()) {
                    cluster.machines().environment().heal();
                    open.stream().filter(other -> other.fault.isOfNetwork()).forEach(other -> other.fault.begin(cluster, other.nodes));
                }
                witness.accept("end-" + event.fault.label(), event.names());
            });
        }
        for (final int next : IntStream.range(0, acts.size()).boxed().sorted(Comparator.comparing(timesMs::get)).toList()) {
            final long leftMs = timesMs.get(next) - (System.nanoTime() - startNs) / 1_000_000;
            if (leftMs > 0) {
                Thread.sleep(leftMs);
            }
            acts.get(next).run();
        }
    }

    /** The times of long DDL, in their order. {@link #play} and {@link #playInTurn} leave them out, since a statement takes its time. */
    public List<Event> ddlEvents() {
        return events.stream().filter(event -> event.fault.isDdl()).sorted(Comparator.comparingLong(Event::atMs)).toList();
    }

    private List<Event> otherEvents() {
        return events.stream().filter(event -> !event.fault.isDdl()).toList();
    }

    /** One line for each fault. */
    @Override
    public String toString() {
        return events.stream().map(event -> event + "\n").collect(Collectors.joining());
    }
}
