// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cluster;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * When a server dies, each of its sessions asks what became of its write sets. One question about a server is open at a time; the next one
 * is for all who came meanwhile.
 *
 * <p><b>Threading:</b> the feed's thread.
 */
final class FateQuestions {
    /** So many ids fit into a line that the sidecar takes. */
    static final int CONNECTIONS_MAX = 256;

    /** For the sidecar: the write sets beyond {@code after} of these {@code connections} of the server with {@code session}. */
    record Question(UUID session, List<Long> connections, long after) {
    }

    private record Waiting(long connection, long after, CompletableFuture<WriteSetFates> future) {
    }

    /** In the order of their coming: the open question is for the first ones. */
    private final Map<UUID, List<Waiting>> open = new HashMap<>();
    private final Map<UUID, Question> asked = new HashMap<>();
    private final Consumer<Question> ask;

    FateQuestions(final Consumer<Question> ask) {
        this.ask = ask;
    }

    void add(final UUID session, final long connection, final long after, final CompletableFuture<WriteSetFates> future) {
        open.computeIfAbsent(session, any -> new ArrayList<>()).add(new Waiting(connection, after, future));
        if (!asked.containsKey(session)) {
            ask(session);
        }
    }

    private void ask(final UUID session) {
        final List<Waiting> first = open.getOrDefault(session, List.of()).stream().limit(CONNECTIONS_MAX).toList();
        if (first.isEmpty()) {
            open.remove(session);
            asked.remove(session);
            return;
        }
        final Question question = new Question(session, first.stream().map(Waiting::connection).toList(),
            first.stream().mapToLong(Waiting::after).min().orElseThrow());
        asked.put(session, question);
        ask.accept(question);
    }

    /** There is another sidecar, which was asked nothing yet. */
    void askAgain() {
        List.copyOf(open.keySet()).forEach(this::ask);
    }

    void answered(final Question question, final WriteSetFates fates) {
        close(question, one -> {
            if (one.after < fates.after()) {
                one.future.completeExceptionally(new FateUnknownException("the write set after seqno " + one.after
                    + " is too long ago: the sidecar can tell from " + (fates.after() + 1) + " on"));
            } else {
                one.future.complete(new WriteSetFates(one.after, fates.settled(),
                    fates.all().stream().filter(fate -> fate.connection() == one.connection && fate.seqno() > one.after).toList()));
            }
        });
    }

    void failed(final Question question, final String why) {
        close(question, one -> one.future.completeExceptionally(new FateUnknownException(why)));
    }

    /** The answer to a question that another one has replaced says nothing of the connections that were added. */
    private void close(final Question question, final Consumer<Waiting> tell) {
        final List<Waiting> waiting = open.get(question.session);
        if (waiting != null && question.equals(asked.get(question.session))) {
            final List<Waiting> answered = waiting.subList(0, question.connections.size());
            answered.forEach(tell);
            answered.clear();
            ask(question.session);
        }
    }
}
