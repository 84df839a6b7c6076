// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cluster;

import io.carillon.wsrep.TableChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * When a server dies, many replayed transactions ask what has changed since their snapshots. One question is open at the sidecar at a
 * time. The next one is for all who came meanwhile and whose spans touch each other.
 *
 * <p><b>Threading:</b> the feed's thread.
 */
final class ChangeQuestions {
    /** For the sidecar: what the write sets above {@code after} and up to {@code until} have changed. */
    record Question(UUID history, long after, long until) {
    }

    private record Waiting(Question wanted, CompletableFuture<TableChanges> future) {
    }

    private final Consumer<Question> ask;
    private final List<Waiting> waiting = new ArrayList<>();
    /** Those for whom the {@link #open} question was asked. */
    private final List<Waiting> served = new ArrayList<>();
    private @Nullable Question open;

    ChangeQuestions(final Consumer<Question> ask) {
        this.ask = ask;
    }

    void add(final Question wanted, final CompletableFuture<TableChanges> future) {
        waiting.add(new Waiting(wanted, future));
        if (open == null) {
            askNext();
        }
    }

    private void askNext() {
        waiting.removeIf(one -> one.future.isDone());
        Question all = null;
        for (final Waiting one : waiting) {
            final Question its = one.wanted;
            if (all == null || its.history.equals(all.history) && its.after <= all.until && its.until >= all.after) {
                final Question before = all == null ? its : all;
                all = new Question(its.history, Math.min(before.after, its.after), Math.max(before.until, its.until));
                served.add(one);
            }
        }
        waiting.removeAll(Set.copyOf(served));
        open = all;
        if (all != null) {
            ask.accept(all);
        }
    }

    /** There is another sidecar, which was asked nothing yet. */
    void askAgain() {
        waiting.addAll(0, served);
        served.clear();
        askNext();
    }

    /** The answer to a question that another one has replaced is ignored. */
    void answered(final Question question, final TableChanges changes) {
        if (question != open) {
            return;
        }
        served.forEach(one -> one.future.complete(changes));
        served.clear();
        for (final Waiting one : waiting) {
            if (one.wanted.history.equals(question.history) && changes.covers(one.wanted.after, one.wanted.until)) {
                one.future.complete(changes);
            }
        }
        askNext();
    }
}
