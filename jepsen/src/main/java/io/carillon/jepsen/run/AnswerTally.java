// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.run;

import io.carillon.jepsen.database.Refusal;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How many of the clients' answers were errors, and which. A whole transaction is one answer, and so is a connection that was refused.
 * Every error counts. Conflicts are only listed apart: an endpoint also says 1213 of a transaction that it lost with its server.
 *
 * <p><b>Threading:</b> any thread.
 */
public final class AnswerTally {
    private enum Kind {
        UNKNOWN("unknown outcomes"),
        FAILED("failed transactions"),
        CONNECTION("refused connections"),
        CONFLICT("conflicts (1213, 1020), which a lone server has too");

        private final String label;

        Kind(final String label) {
            this.label = label;
        }
    }

    /** The server's address, the error's number, the driver's name for the connection, the message. */
    private static final Pattern OF_A_SERVER = Pattern.compile("(?s)(?:\\S+: )?(-?\\d+ )(?:\\(conn=-?\\d+\\) )?(.*)");
    /** What tells nodes, tables and write sets apart; the number of another error stays. */
    private static final Pattern NUMBER = Pattern.compile("(?<!error |\\d)\\d+");
    private static final int MESSAGES_SHOWN = 20;

    private final Map<Kind, Map<String, Long>> errors = new EnumMap<>(Kind.class);
    private long answers;
    private long longestNs;

    synchronized void succeeded(final long tookNs) {
        answered(tookNs);
    }

    synchronized void refused(final Refusal refusal, final long tookNs) {
        answered(tookNs);
        if (refusal.outcome() != Refusal.Outcome.GIVEN_UP) {
            final String words = words(refusal);
            final boolean isConflict = words.startsWith("1213 ") || words.startsWith("1020 ");
            count(!refusal.isDefinite() ? Kind.UNKNOWN : isConflict ? Kind.CONFLICT : Kind.FAILED, words);
        }
    }

    synchronized void notConnected(final Refusal refusal, final long tookNs) {
        answered(tookNs);
        count(Kind.CONNECTION, words(refusal));
    }

    private void answered(final long tookNs) {
        answers++;
        longestNs = Math.max(longestNs, tookNs);
    }

    private void count(final Kind kind, final String words) {
        errors.computeIfAbsent(kind, any -> new TreeMap<>()).merge(words, 1L, Long::sum);
    }

    private static String words(final Refusal refusal) {
        final String message = String.valueOf(refusal.getMessage());
        final Matcher parts = OF_A_SERVER.matcher(message);
        return parts.matches() ? parts.group(1) + alike(parts.group(2)) : alike(message);
    }

    private static String alike(final String message) {
        return NUMBER.matcher(message).replaceAll("#").replace('\n', ' ');
    }

    /** The share of errors in one line; below it each kind with its messages, the most frequent first. */
    public synchronized String text() {
        final long all = errors.values().stream().mapToLong(AnswerTally::sum).sum();
        final StringBuilder text = new StringBuilder(all + " of " + answers + " answers, " + share(all) + "; the slowest answer took "
            + TimeUnit.NANOSECONDS.toMillis(longestNs) + " ms");
        errors.forEach((kind, messages) -> {
            text.append("\n  ").append(kind.label).append(": ").append(sum(messages)).append(", ").append(share(sum(messages)));
            messages.entrySet().stream().sorted(Map.Entry.<String, Long>comparingByValue().reversed()).limit(MESSAGES_SHOWN)
                .forEach(message -> text.append("\n    ").append(message.getValue()).append(" x ").append(message.getKey()));
            if (messages.size() > MESSAGES_SHOWN) {
                text.append("\n    other messages: ").append(messages.size() - MESSAGES_SHOWN);
            }
        });
        return text.toString();
    }

    private static long sum(final Map<String, Long> messages) {
        return messages.values().stream().mapToLong(Long::longValue).sum();
    }

    private String share(final long count) {
        return String.format(Locale.ROOT, "%.4f %%", 100.0 * count / Math.max(1, answers));
    }
}
