// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.run;

import io.carillon.jepsen.checker.Anomaly;
import io.carillon.jepsen.cluster.AbsentNodes;
import io.carillon.jepsen.cluster.AddressWatch;
import io.carillon.jepsen.cluster.Cluster;
import io.carillon.jepsen.cluster.NodeView;
import io.carillon.jepsen.database.Refusal;
import io.carillon.jepsen.database.Session;
import io.carillon.jepsen.ddl.DdlFault;
import io.carillon.jepsen.environment.Waiting;
import io.carillon.jepsen.history.Operation;
import io.carillon.jepsen.nemesis.Schedule;
import io.carillon.jepsen.workload.FinalReads;
import io.carillon.jepsen.workload.Finding;
import io.carillon.jepsen.workload.Task;
import io.carillon.jepsen.workload.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Clients on all nodes of a running cluster while faults happen; in the end all is healed and read on every node. */
public final class TestRun {
    private static final int FINAL_ATTEMPTS = 100;
    private static final int LEAST_ANSWERS_PER_SECOND = 5;
    private static final long ATTEMPT_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Cluster cluster;
    private final Workload workload;
    private final Schedule schedule;
    private final int clients;
    private final long seed;
    private final long lengthNs;
    private final long healNs;
    private final AnswerTally tally = new AnswerTally();
    private long intervalNs;
    private boolean healsBetweenFaults;
    private Optional<DdlFault> ddlFault = Optional.empty();
    private Recorder recorder;
    private String trouble;
    private List<String> crashes = List.of();
    private List<Observation> observations = List.of();
    private List<Integer> absent = List.of();

    /** {@code clients} is their number on all nodes together; within {@code healNs} all must work again after the last fault. */
    public TestRun(final Cluster cluster, final Workload workload, final Schedule schedule, final int clients, final long seed,
        final long lengthNs, final long healNs) {
        this.cluster = cluster;
        this.workload = workload;
        this.schedule = schedule;
        this.clients = clients;
        this.seed = seed;
        this.lengthNs = lengthNs;
        this.healNs = healNs;
    }

    /** All clients together begin at most {@code perSecond} tasks a second; time that one has lost is not made up. */
    public void limitRate(final int perSecond) {
        intervalNs = TimeUnit.SECONDS.toNanos(clients) / perSecond;
    }

    /** No fault begins before all nodes are back from the last one; faults for which that leaves no time are left out. */
    public void healBetweenFaults() {
        healsBetweenFaults = true;
    }

    /** The schedule's long DDL is sent by {@code sender}. */
    public void sendDdlBy(final DdlFault sender) {
        ddlFault = Optional.of(sender);
    }

    /** What became of the moving address, if there is one. */
    public Optional<String> addressSummary() {
        return cluster.addressWatch().map(AddressWatch::summary);
    }

    /** How much long DDL there was, if the schedule has any. */
    public Optional<String> ddlSummary() {
        return ddlFault.map(DdlFault::summary);
    }

    /** Lets it all happen. Throws if something is wrong with the suite. */
    public void run() throws InterruptedException {
        cluster.database().createTables(workload.tables().toArray(String[]::new));
        try (Session session = cluster.database().connect(0)) {
            workload.fill(session);
        }
        ddlFault.ifPresent(DdlFault::prepare);
        awaitEqual();
        cluster.onTablesMade();
        final long startNs = System.nanoTime();
        recorder = new Recorder(startNs);
        final List<Client> all = new ArrayList<>();
        final List<Thread> threads = new ArrayList<>();
        for (int number = 0; number < clients; number++) {
            all.add(new Client(cluster, workload, recorder, tally, number, clients, seed, intervalNs));
            threads.add(Thread.ofPlatform().name("client-" + number).start(all.get(number)));
        }
        ddlFault.ifPresent(ddl -> ddl.start(schedule, startNs, recorder::fault));
        try (Observer observer = new Observer(cluster, startNs)) {
            if (healsBetweenFaults) {
                schedule.playInTurn(cluster, recorder::fault, () -> heals() && System.nanoTime() - startNs < lengthNs);
            } else {
                schedule.play(cluster, recorder::fault);
            }
            TimeUnit.NANOSECONDS.sleep(trouble != null ? 0 : lengthNs - (System.nanoTime() - startNs));
            observations = observer.all();
        } finally {
            ddlFault.ifPresent(DdlFault::stop);
            all.forEach(Client::stop);
            for (final Thread thread : threads) {
                thread.join();
            }
        }
        for (final Client client : all) {
            if (client.broken() != null) {
                throw client.broken();
            }
        }
        if (ddlFault.isPresent()) {
            ddlFault.get().join();
        }
        try {
            cluster.awaitHealthy(healNs);
            ddlFault.ifPresent(DdlFault::readEnd);
            awaitEqual();
            recorder.fault(FinalReads.HEALED, null);
            readAll(recorder);
        } catch (final IllegalStateException e) {
            trouble = e.getMessage();
            absent = AbsentNodes.of(views());
        }
        crashes = cluster.crashes();
    }

    private boolean heals() {
        try {
            cluster.awaitHealthy(healNs);
            return true;
        } catch (final IllegalStateException e) {
            trouble = e.getMessage();
            return false;
        }
    }

    /** The history of what has happened, also of a run that ended early. */
    public List<Operation> history() {
        return recorder == null ? List.of() : recorder.finish();
    }

    /** Nobody writes any more: until all nodes are as far, a read on one of them says nothing of what is lost. */
    private void awaitEqual() {
        Waiting.until(() -> isEqual(views()), healNs, () -> "not all nodes have the same transactions: "
            + describe(views()));
    }

    private List<NodeView> views() {
        return IntStream.range(0, cluster.size()).mapToObj(cluster::look).toList();
    }

    private static String describe(final List<NodeView> views) {
        return IntStream.range(0, views.size()).mapToObj(node -> "n" + (node + 1) + (views.get(node).equals(NodeView.SILENT)
            ? " does not answer" : " has " + views.get(node).position())).collect(Collectors.joining(", "));
    }

    private static boolean isEqual(final List<NodeView> views) {
        return !views.contains(NodeView.SILENT) && views.stream().mapToLong(NodeView::position).distinct().count() == 1;
    }

    /** What must hold whatever clients do. */
    public List<Finding> findings() {
        final long answers = history().stream().takeWhile(operation -> !operation.function().equals(FinalReads.HEALED))
            .filter(operation -> operation.type() == Operation.Type.OK).count();
        final long least = LEAST_ANSWERS_PER_SECOND * TimeUnit.NANOSECONDS.toSeconds(lengthNs);
        final List<Finding> findings = new ArrayList<>();
        findings.add(finding("the nodes come back together", "not-healed", trouble));
        findings.addAll(FinalReads.agreement(history()));
        ddlFault.ifPresent(ddl -> findings.addAll(ddl.findings()));
        cluster.addressWatch().map(AddressWatch::violations).ifPresent(lines -> findings.add(
            finding("the address never has two holders that take writes", "two-holders",
                lines.isEmpty() ? null : String.join("\n", lines))));
        findings.add(finding("no node crashes", "crash", crashes.isEmpty() ? null : String.join("\n", crashes)));
        // To wait for a cluster all the time breaks no promise, and proves none.
        findings.add(finding("clients have answers", "too-few-answers",
            answers >= least ? null : answers + ", and less than " + least + " say little"));
        return findings;
    }

    /** Broken if there is something to say. */
    private static Finding finding(final String promise, final String name, final String words) {
        return new Finding(promise, words == null, words == null ? List.of() : List.of(new Anomaly(name, words, List.of())));
    }

    /** Of the clients' answers; the final reads are not among them. */
    public AnswerTally tally() {
        return tally;
    }

    /** Numbers of the nodes that did not come back when all faults were over. */
    public List<Integer> absent() {
        return absent;
    }

    /** What the nodes said of themselves meanwhile. */
    public List<Observation> observations() {
        return observations;
    }

    private void readAll(final Recorder recorder) {
        for (int node = 0; node < cluster.size(); node++) {
            // A number that no client ever had; reads that fail are done again, each as an operation of its own.
            int process = Integer.MAX_VALUE / 2 + node * FINAL_ATTEMPTS;
            for (final Task task : workload.finalTasks()) {
                process = read(recorder, process, node, task);
            }
        }
    }

    private int read(final Recorder recorder, final int firstProcess, final int node, final Task task) {
        String refused = null;
        int process = firstProcess;
        for (int attempt = 0; attempt < FINAL_ATTEMPTS; attempt++) {
            try (Session session = cluster.database().connect(node)) {
                recorder.invoke(process, task.function(), task.value(), task.key());
                recorder.ok(process, workload.performFinal(session, task));
                return process;
            } catch (final Refusal refusal) {
                refused = refusal.getMessage();
                if (recorder.openCount() > 0) {
                    recorder.info(process, refused);
                    process += cluster.size() * FINAL_ATTEMPTS;
                }
                LockSupport.parkNanos(ATTEMPT_NS);
            }
        }
        throw new IllegalStateException("node n" + (node + 1) + " could not be read in the end: " + refused);
    }
}
