// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.endpoint.cluster.FateQuestions.Question;
import io.carillon.endpoint.cluster.WriteSetFates.WriteSetFate;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A thousand sessions of one dead server cost the sidecar a few questions. */
final class FateQuestionsTest {
    private static final UUID SERVER = new UUID(1, 2);
    private static final WriteSetFate LAST = new WriteSetFate(5, 20, true, true);
    private static final WriteSetFate FIRST = new WriteSetFate(4, 12, false, true);

    private final List<Question> asked = new ArrayList<>();
    private final FateQuestions questions = new FateQuestions(asked::add);

    private CompletableFuture<WriteSetFates> ask(final long connection, final long after) {
        final CompletableFuture<WriteSetFates> future = new CompletableFuture<>();
        questions.add(SERVER, connection, after, future);
        return future;
    }

    private void answer() {
        questions.answered(asked.getLast(), new WriteSetFates(11, 30, List.of(FIRST, LAST)));
    }

    @Test
    void whoComesMeanwhileSharesTheNextQuestionAndHearsOfItsConnection() throws Exception {
        final CompletableFuture<WriteSetFates> first = ask(3, 11);
        final CompletableFuture<WriteSetFates> higher = ask(5, 19);
        final CompletableFuture<WriteSetFates> lower = ask(4, 12);
        answer();
        assertEquals(List.of(), first.get().all());
        assertFalse(higher.isDone(), "its connection is not given up yet");
        answer();
        assertEquals(new WriteSetFates(19, 30, List.of(LAST)), higher.get());
        assertEquals(List.of(), lower.get().all());
        assertEquals(List.of(new Question(SERVER, List.of(3L), 11), new Question(SERVER, List.of(5L, 4L), 12)), asked);
    }

    @Test
    void fourHundredSessionsAskThreeQuestions() {
        final List<CompletableFuture<WriteSetFates>> all = LongStream.rangeClosed(1, 400).mapToObj(id -> ask(id, 11)).toList();
        answer();
        answer();
        answer();
        assertEquals(List.of(1, 256, 143), asked.stream().map(question -> question.connections().size()).toList());
        assertTrue(all.stream().allMatch(CompletableFuture::isDone));
    }

    @Test
    void whoAskedForWhatIsNotKeptHearsSo() {
        final CompletableFuture<WriteSetFates> old = ask(4, 10);
        answer();
        assertTrue(assertThrows(ExecutionException.class, old::get).getMessage().contains("too long ago"));
    }

    @Test
    void anotherSidecarIsAskedAgain() {
        final CompletableFuture<WriteSetFates> first = ask(4, 5);
        final CompletableFuture<WriteSetFates> second = ask(5, 5);
        questions.askAgain();
        assertEquals(List.of(4L, 5L), asked.getLast().connections());
        questions.answered(asked.getFirst(), new WriteSetFates(5, 30, List.of()));
        assertFalse(second.isDone(), "the former sidecar was not asked about it");
        questions.failed(asked.getLast(), "cut off");
        assertTrue(assertThrows(ExecutionException.class, first::get).getMessage().contains("cut off"));
        questions.askAgain();
        assertEquals(2, asked.size());
    }
}
