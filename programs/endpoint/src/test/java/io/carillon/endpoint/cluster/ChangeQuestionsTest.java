// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.wsrep.TableChanges;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ChangeQuestionsTest {
    private static final UUID HISTORY = new UUID(1, 2);

    private final List<ChangeQuestions.Question> asked = new ArrayList<>();
    private final ChangeQuestions questions = new ChangeQuestions(asked::add);

    private CompletableFuture<TableChanges> add(final long after, final long until) {
        final CompletableFuture<TableChanges> future = new CompletableFuture<>();
        questions.add(new ChangeQuestions.Question(HISTORY, after, until), future);
        return future;
    }

    private void answer(final ChangeQuestions.Question question) {
        questions.answered(question, new TableChanges(question.after(), question.until(), Map.of()));
    }

    private List<String> spans() {
        return asked.stream().map(question -> question.after() + "-" + question.until()).toList();
    }

    @Test
    void sessionsWhoseSpansTouchShareOneQuestion() {
        final List<CompletableFuture<TableChanges>> all = List.of(add(10, 20), add(12, 19), add(8, 21), add(90, 99), add(15, 25));
        answer(asked.getLast());
        assertEquals(List.of(true, true, false, false, false), all.stream().map(CompletableFuture::isDone).toList());
        answer(asked.getLast());
        answer(asked.getLast());
        assertEquals(List.of("10-20", "8-25", "90-99"), spans());
        assertTrue(all.stream().allMatch(CompletableFuture::isDone));
    }

    @Test
    void theNextSidecarIsAskedAgainAndTheFormerOneIsIgnored() {
        final CompletableFuture<TableChanges> future = add(10, 20);
        questions.askAgain();
        questions.answered(asked.getFirst(), TableChanges.UNKNOWN);
        assertFalse(future.isDone());
        answer(asked.getLast());
        assertTrue(future.join().covers(10, 20));
    }
}
