// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import io.carillon.group.MemberId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the other members for their reports, and answers when they ask (docs/internals/formats.md, "Reports between sidecars"). No report
 * is sent while nobody looks at the cluster.
 *
 * <p><b>Threading:</b> the monitor's thread.
 */
final class PeerReports {
    private static final Logger LOG = LoggerFactory.getLogger(PeerReports.class);
    private static final byte ASK = 1;
    private static final byte ASK_WITH_CURVE = 2;
    private static final byte REPORT = 3;
    private static final int ASK_LENGTH = 1 + 2 * Long.BYTES;
    private static final int REPORT_OFFSET = ASK_LENGTH + Long.BYTES;
    /** A member's first answer is slow, since it loads the classes for JSON. */
    private static final long PATIENCE_MS = 1500;

    /**
     * What a member that was asked has answered.
     *
     * @param report null if there is none that can be read.
     * @param clockOffsetMs by at least so much the member's clock is ahead of this node's.
     * @param isLate whether nothing has come in time.
     */
    record Answer(@Nullable MemberReport report, long clockOffsetMs, boolean isLate) {
        static final Answer LATE = new Answer(null, 0, true);
        static final Answer NO_REPORT = new Answer(null, 0, false);
    }

    /** The links to the other members. */
    interface Links {
        /** Completes with the members that the payload was sent to. */
        CompletableFuture<List<MemberId>> broadcast(byte[] payload);

        void send(MemberId member, byte[] payload);
    }

    private static final class Round {
        final Map<String, Answer> answers = new HashMap<>();
        final CompletableFuture<Void> complete = new CompletableFuture<>();
        int asked = Integer.MAX_VALUE;

        void check() {
            if (answers.size() >= asked) {
                complete.complete(null);
            }
        }
    }

    private final Links links;
    private final Executor executor;
    private final Function<Boolean, CompletableFuture<String>> ownReport;
    private final Map<Long, Round> rounds = new HashMap<>();
    private long number = System.nanoTime();

    /** {@code ownReport} is this node's report as JSON, with its curve or without. */
    PeerReports(final Links links, final Executor executor, final Function<Boolean, CompletableFuture<String>> ownReport) {
        this.links = links;
        this.executor = executor;
        this.ownReport = ownReport;
    }

    /** The answers of those that were asked, by the members' ids. It fails if the engine does not send the question. */
    CompletableFuture<Map<String, Answer>> ask(final boolean withCurves) {
        final long id = ++number;
        final Round round = new Round();
        rounds.put(id, round);
        final byte[] question = ByteBuffer.allocate(ASK_LENGTH).order(ByteOrder.LITTLE_ENDIAN).put(withCurves ? ASK_WITH_CURVE : ASK)
            .putLong(id).putLong(System.currentTimeMillis()).array();
        return links.broadcast(question).thenComposeAsync(asked -> {
            round.asked = asked.size();
            round.check();
            return round.complete.completeOnTimeout(null, PATIENCE_MS, TimeUnit.MILLISECONDS).thenApply(nothing -> asked);
        }, executor).whenCompleteAsync((asked, failure) -> rounds.remove(id), executor).thenApply(asked -> {
            asked.forEach(member -> round.answers.putIfAbsent(member.toString(), Answer.LATE));
            return round.answers;
        });
    }

    /** Payloads of kinds that a later version may send are ignored. */
    void onPayload(final MemberId from, final byte[] payload, final long receivedMs) {
        if (payload.length >= ASK_LENGTH && (payload[0] == ASK || payload[0] == ASK_WITH_CURVE)) {
            ownReport.apply(payload[0] == ASK_WITH_CURVE).thenAccept(json -> links.send(from, report(payload, json)));
        } else if (payload.length > REPORT_OFFSET && payload[0] == REPORT) {
            onReport(from, payload, receivedMs);
        }
    }

    private static byte[] report(final byte[] question, final String json) {
        final byte[] text = json.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(REPORT_OFFSET + text.length).order(ByteOrder.LITTLE_ENDIAN).put(REPORT).put(question, 1, ASK_LENGTH - 1)
            .putLong(System.currentTimeMillis()).put(text).array();
    }

    private void onReport(final MemberId from, final byte[] payload, final long receivedMs) {
        final ByteBuffer head = ByteBuffer.wrap(payload).order(ByteOrder.LITTLE_ENDIAN).position(1);
        final Round round = rounds.get(head.getLong());
        final long askedMs = head.getLong();
        final long itsClockMs = head.getLong();
        if (round == null) {
            return;
        }
        try {
            // With equal clocks, its time lies between the question and the answer.
            final long offsetMs = itsClockMs < askedMs ? itsClockMs - askedMs : Math.max(0, itsClockMs - receivedMs);
            round.answers.put(from.toString(), new Answer(MonitorJson.readReport(payload, REPORT_OFFSET), offsetMs, false));
        } catch (final IOException e) {
            LOG.debug("the report of {} cannot be read, so the overview does without it", from, e);
            round.answers.put(from.toString(), Answer.NO_REPORT);
        }
        round.check();
    }
}
