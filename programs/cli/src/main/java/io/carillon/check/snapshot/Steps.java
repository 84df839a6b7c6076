// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.snapshot;

import io.carillon.check.report.Findings;
import io.carillon.sql.Nodes;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/** Runs the check's steps one after the other: retries what was disturbed, records what cannot be done, and keeps the pace. */
public final class Steps {
    private static final int TRIES_IF_REJECTED = 3;
    private static final long FIRST_BACKOFF_MS = 10;
    private static final long LONGEST_BACKOFF_MS = 500;

    /** Work that can be repeated from its beginning. */
    public interface Step {
        void run() throws StepFailure, InterruptedException;
    }

    /** The check cannot continue. */
    public static final class Abandoned extends Exception {
        public Abandoned(final String reason) {
            super(reason);
        }
    }

    private final Nodes nodes;
    private final CommonSnapshot snapshot;
    private final Findings findings;
    private final Duration timeout;

    public Steps(final Nodes nodes, final CommonSnapshot snapshot, final Findings findings, final Duration timeout) {
        this.nodes = nodes;
        this.snapshot = snapshot;
        this.findings = findings;
        this.timeout = timeout;
    }

    /** Runs {@code step} with an open snapshot. Returns false if it was given up; the findings then list {@code what} as unchecked. */
    public boolean run(final String what, final Step step) throws Abandoned, InterruptedException {
        long firstFailureNs = 0;
        int rejections = 0;
        long backoffMs = FIRST_BACKOFF_MS;
        for (boolean hasFailed = false;; hasFailed = true) {
            try {
                snapshot.rest();
                snapshot.keepFresh();
                runPaced(step);
                return true;
            } catch (final StepFailure failure) {
                firstFailureNs = hasFailed ? firstFailureNs : System.nanoTime();
                final boolean isOver = failure.kind() == StepFailure.Kind.REJECTED ? ++rejections >= TRIES_IF_REJECTED
                    : System.nanoTime() - firstFailureNs >= timeout.toNanos();
                if (!recover() && isOver && !continueWithoutNode(failure)) {
                    findings.unchecked(what, String.valueOf(failure.getMessage()));
                    return false;
                }
            }
            // At random, so that two checks do not keep taking each other's holds.
            Thread.sleep(ThreadLocalRandom.current().nextLong(backoffMs / 2, backoffMs));
            backoffMs = Math.min(2 * backoffMs, LONGEST_BACKOFF_MS);
        }
    }

    /** A step that fails has loaded the servers, too. */
    private void runPaced(final Step step) throws StepFailure, InterruptedException {
        final long beganNs = snapshot.workNs();
        try {
            step.run();
        } finally {
            snapshot.pace().worked(Duration.ofNanos(snapshot.workNs() - beganNs));
        }
    }

    /** How long a step is retried. */
    public Duration timeout() {
        return timeout;
    }

    /** Ends all transactions, and tells whether a node had to be left out. */
    private boolean recover() throws Abandoned, InterruptedException {
        snapshot.forget();
        final Map<Server, StepFailure> lost = nodes.resetAll();
        lost.forEach((node, failure) -> findings.unchecked("node " + node.name(), "it left during the check: " + failure.reason()));
        requireTwoNodes();
        return !lost.isEmpty();
    }

    private boolean continueWithoutNode(final StepFailure failure) throws Abandoned {
        if (failure.kind() == StepFailure.Kind.NO_COMMON_SEQNO) {
            throw new Abandoned(String.valueOf(failure.getMessage()));
        }
        final Server node = failure.node();
        if (failure.kind() != StepFailure.Kind.BEHIND || node == null) {
            return false;
        }
        findings.unchecked("node " + node.name(), failure.reason());
        nodes.remove(node);
        requireTwoNodes();
        return true;
    }

    private void requireTwoNodes() throws Abandoned {
        if (nodes.all().size() < 2) {
            throw new Abandoned("fewer than two nodes are left");
        }
    }
}
