// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.node;

import io.carillon.group.message.Emptiness;
import io.carillon.group.transport.EngineScheduler;
import io.carillon.group.transport.LoopTimer;
import io.carillon.wsrep.DataContents;
import org.jspecify.annotations.Nullable;

/**
 * Tells the ring whether a node may call itself empty. Beside its data that depends on what only the transport knows: every address must
 * have answered, and nobody may have named a group (docs/internals/ring.md, section 13).
 *
 * <p><b>Threading:</b> the engine's thread.
 */
final class EmptyNode {
    private static final long REVIEW_NS = 100_000_000L;

    private final EngineScheduler loop;
    private final LoopTimer timer;
    private int expected;
    private @Nullable DataContents data;
    /** Null once the node has a log, and while it is in no group. */
    private @Nullable RingDriver membership;

    EmptyNode(final EngineScheduler loop) {
        this.loop = loop;
        timer = loop.timer(this::review);
    }

    void expect(final int count) {
        expected = count;
    }

    /** Null: the server's data has a history. */
    void data(final @Nullable DataContents contents) {
        data = contents;
    }

    void begin(final RingDriver driver) {
        if (expected > 0 && data != null) {
            membership = driver;
            review();
        }
    }

    void end() {
        membership = null;
        timer.cancel();
    }

    private void review() {
        final RingDriver driver = membership;
        if (driver == null || data == null) {
            return;
        }
        final boolean isSure = !driver.gate().knowsGroup(loop.nowNs()) && driver.mesh().unlinked().isEmpty();
        final Emptiness emptiness = isSure ? new Emptiness(expected, data) : null;
        driver.call(ring -> ring.emptiness(loop.nowNs(), emptiness));
        if (driver.latestConfiguration() == null) {
            timer.deadline(loop.nowNs() + REVIEW_NS);
        } else {
            end();
        }
    }

    /** What the node waits for, for an operator; null unless it is empty, and has heard of no group. */
    @Nullable String waitsFor(final long linked) {
        if (membership == null || membership.gate().knowsGroup(loop.nowNs())) {
            return null;
        }
        return "a new cluster begins when " + expected + " empty nodes with carillon.expect and different names are connected (now "
            + (linked + 1) + "), and every address in wsrep_cluster_address has answered. Start the other nodes. Only if no cluster exists,"
            + " and it is to begin without them, run 'carillon bootstrap --force'";
    }
}
