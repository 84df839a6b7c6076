// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.leftovers;

import io.carillon.endpoint.command.Command;
import io.carillon.endpoint.command.ServerConnection;
import io.carillon.endpoint.protocol.CommandType;
import io.carillon.endpoint.protocol.Packets;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What the endpoint knows of a session's list of warnings. No statement can give a server such a list, so the endpoint keeps the former
 * server's answers to the usual questions, byte by byte.
 */
public final class Warnings {
    /** None of these changes the list. */
    public static final List<String> QUESTIONS = List.of("show warnings", "show errors", "show count(*) warnings", "show count(*) errors",
        "select @@warning_count", "select @@error_count");
    /** In MySQL a question for a count changes {@code FOUND_ROWS()}, and one for a variable also clears the list. */
    static final List<String> OF_ROWS_IN_MYSQL = QUESTIONS.subList(0, 2);
    static final List<String> ALL_IN_MYSQL = QUESTIONS.subList(0, 5);
    /** The list is empty. */
    static final Warnings NONE = new Warnings(Map.of());
    static final Warnings UNKNOWN = new Warnings(Map.of());

    private static final int LENGTH_MAX = 64 << 10;
    private static final int QUESTION_LENGTH_MAX = 64;

    private final Map<String, byte[]> answers;

    private Warnings(final Map<String, byte[]> answers) {
        this.answers = answers;
    }

    /** Asks {@code server} these {@code questions}. An answer that fails or is too long is not kept. */
    static void read(final ServerConnection server, final List<String> questions, final Consumer<Warnings> done) {
        final Map<String, byte[]> answers = new HashMap<>();
        for (final String question : questions) {
            server.body(question, body -> {
                if (body != null && body.length <= LENGTH_MAX) {
                    answers.put(question, body);
                }
                if (question.equals(questions.getLast())) {
                    done.accept(new Warnings(answers));
                }
            });
        }
    }

    /** The kept body of the answer to {@code command}; null where that is none of the questions. */
    byte @Nullable [] answerTo(final Command command) {
        final byte[] packet = command.packet;
        if (command.type != CommandType.QUERY || packet == null || packet.length > QUESTION_LENGTH_MAX) {
            return null;
        }
        final int text = Packets.HEADER_LENGTH + 1;
        final String question = new String(packet, text, packet.length - text, StandardCharsets.ISO_8859_1).replaceAll("[\\s;]+", " ")
            .strip();
        // A column is named as the client wrote it, so only the words before a variable may be in capitals.
        final int variable = question.contains("@@") ? question.indexOf("@@") : question.length();
        return answers.get(question.substring(0, variable).toLowerCase(Locale.ROOT) + question.substring(variable));
    }
}
