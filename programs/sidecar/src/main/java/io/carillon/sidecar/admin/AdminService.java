// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin;

import io.carillon.certification.log.EncryptedFile;
import io.carillon.group.blackbox.BlackBoxFiles;
import io.carillon.group.transport.EngineLoop;
import io.carillon.replicator.LogReach;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What can be asked of a running member, and told to it, whoever asks. The engine's thread only collects values.
 *
 * <p><b>Threading:</b> any thread but the engine's, several at a time.
 */
public final class AdminService {
    private static final Logger LOG = LoggerFactory.getLogger(AdminService.class);
    private static final long PATIENCE_S = 3;
    private static final long DRAIN_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long DRAIN_LOOK_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** A new weight or an eviction waits for a view, and the server for the lock of its variables. */
    private static final long SET_PATIENCE_S = 30;

    /** A question to the engine. */
    @FunctionalInterface
    private interface Question<T> {
        T ask(Report report) throws RequestRefusedException;
    }

    private record Dump(Path directory, ByteBuffer bytes) {
    }

    private final EngineLoop loop;
    private final Supplier<@Nullable Report> reports;
    private final @Nullable Replacement successor;

    /**
     * {@code reports}, on the engine's thread: what there is to say now, or null before any server has connected; {@code successor} of a
     * process that another one can take the place of, or null.
     */
    public AdminService(final EngineLoop loop, final Supplier<@Nullable Report> reports, final @Nullable Replacement successor) {
        this.loop = loop;
        this.reports = reports;
        this.successor = successor;
    }

    /** How the node is. */
    public NodeStatus status() throws RequestRefusedException {
        return ask(Report::status);
    }

    /** Links, members, token and views. */
    public RingStatus ring() throws RequestRefusedException {
        return ask(Report::ring);
    }

    /** Transactions that lost to others. */
    public ConflictsStatus conflicts() throws RequestRefusedException {
        return ask(Report::conflicts);
    }

    /**
     * Writes the black box; its file. What it holds is copied on the engine's thread and written on the caller's: a slow disk stalls no
     * commit.
     */
    public Path blackBox() throws RequestRefusedException {
        final Dump dump = ask(report -> new Dump(report.directory(), report.blackBox()));
        try {
            synchronized (this) { // all are the same file
                return BlackBoxFiles.writeAsked(dump.directory, dump.bytes);
            }
        } catch (final IOException e) {
            throw new RequestRefusedException("the black box cannot be written to " + dump.directory + ": " + e.getMessage());
        }
    }

    /**
     * Makes the members that are here a primary view, by the operator's word; says who they go on without. Not where voters are missing,
     * unless {@code force}.
     */
    public String bootstrap(final boolean force) throws RequestRefusedException {
        return ask(report -> report.bootstrap(force));
    }

    /** Gives the node's data up for a snapshot of {@code cluster}, or of the only other cluster if that is empty; says what happens. */
    public String discardData(final String cluster) throws RequestRefusedException {
        return ask(report -> report.discardData(cluster));
    }

    /** Removes the node's reports of lost commits, by the operator's word; says which these were. */
    public String confirmLoss() throws RequestRefusedException {
        return ask(Report::confirmLoss);
    }

    BaseConditions baseConditions() throws RequestRefusedException {
        return ask(report -> new BaseConditions(report.member().log().keys().encrypts(), report.counts().isDonating()));
    }

    /** How far another process may read the log. The answer has the log's keys, so only the admin socket may pass it on. */
    LogReach logReach() throws RequestRefusedException {
        return ask(Report::logReach);
    }

    /** The key of a file of saved write sets that has this header. Both are in hexadecimal digits. The key opens no other file. */
    public String fileKey(final String header) throws RequestRefusedException {
        try {
            return HexFormat.of().formatHex(EncryptedFile.fileKey(HexFormat.of().parseHex(header), ask(Report::logKeys)));
        } catch (final IOException | IllegalArgumentException e) {
            throw new RequestRefusedException(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Has endpoints send the clients of the server of {@code named} elsewhere, or lets it have some again. The id of that member, once all
     * members know.
     */
    public String drain(final String named, final boolean on) throws RequestRefusedException {
        final CompletableFuture<Optional<String>> refusal = new CompletableFuture<>();
        final String id = ask(report -> report.drain(named, on, why -> refusal.complete(Optional.ofNullable(why))));
        final Optional<String> why = get(refusal, "the group has not ordered it for " + PATIENCE_S
            + " seconds: 'carillon status' shows whether it happened");
        if (why.isPresent()) {
            throw new RequestRefusedException(why.get());
        }
        return id;
    }

    /** Sets all options that {@code text} names as {@code wsrep_provider_options} does, or none. Returns when they have taken effect. */
    public OptionChange set(final String text) throws RequestRefusedException {
        final CompletableFuture<OptionChange> done = new CompletableFuture<>();
        ask(report -> {
            report.set(text, done::complete);
            return done;
        });
        final OptionChange change = get(done, SET_PATIENCE_S, "the options are set, but the group or the server has not confirmed them for "
            + SET_PATIENCE_S + " seconds: 'carillon status' shows how the node is");
        if (!change.error().isEmpty()) {
            throw new RequestRefusedException(change.error());
        }
        return change;
    }

    /** Starts another process, which takes the place of this one; its id. */
    public long restart() throws RequestRefusedException {
        if (successor == null) {
            throw new RequestRefusedException(
                "only a standalone sidecar can be replaced this way; a sidecar that its server started restarts with the server");
        }
        try {
            successor.start();
            drainIfWriter();
            return successor.pid();
        } catch (final IOException e) {
            throw new RequestRefusedException("the sidecar was not replaced: " + e.getMessage());
        }
    }

    /** A writer that just leaves can cost the clients of endpoints the answers to their commits. The drain ends when it leaves. */
    private void drainIfWriter() {
        try {
            final NodeStatus status = status();
            if (!status.writer().equals(status.node()) || !isSelf(status, self -> !self.endpoint().isEmpty())) {
                return;
            }
            drain(status.node(), true);
            final long deadline = System.nanoTime() + DRAIN_NS;
            while (isSelf(status(), self -> self.clients() != 0) && System.nanoTime() - deadline < 0) {
                LockSupport.parkNanos(DRAIN_LOOK_NS);
            }
        } catch (final RequestRefusedException e) {
            LOG.info("The sidecar is replaced without a drain: {}", e.getMessage());
        }
    }

    private static boolean isSelf(final NodeStatus status, final Predicate<NodeStatus.MemberStatus> condition) {
        return status.members().stream().filter(NodeStatus.MemberStatus::self).anyMatch(condition);
    }

    /**
     * Runs {@code question} on the engine's thread, and does not wait. The answer never comes while the engine hangs, and fails with a
     * {@link RequestRefusedException} before a server has connected.
     */
    public <T> CompletableFuture<T> submit(final Function<Report, T> question) {
        try {
            return collect(question::apply);
        } catch (final RejectedExecutionException e) {
            return CompletableFuture.failedFuture(new RequestRefusedException("the sidecar exits"));
        }
    }

    private <T> T ask(final Question<T> question) throws RequestRefusedException {
        return get(collect(question), "the engine has not answered for " + PATIENCE_S + " seconds: it hangs, or the machine is overloaded");
    }

    private <T> CompletableFuture<T> collect(final Question<T> question) {
        final CompletableFuture<T> collected = new CompletableFuture<>();
        loop.execute(() -> {
            try {
                final Report report = reports.get();
                if (report == null) {
                    throw new RequestRefusedException("no server has connected yet");
                }
                collected.complete(question.ask(report));
            } catch (final RuntimeException | RequestRefusedException e) {
                collected.completeExceptionally(e);
            }
        });
        return collected;
    }

    private static <T> T get(final CompletableFuture<T> answer, final String late) throws RequestRefusedException {
        return get(answer, PATIENCE_S, late);
    }

    private static <T> T get(final CompletableFuture<T> answer, final long patienceS, final String late) throws RequestRefusedException {
        try {
            return answer.get(patienceS, TimeUnit.SECONDS);
        } catch (final TimeoutException e) {
            throw new RequestRefusedException(late);
        } catch (final ExecutionException e) {
            if (e.getCause() instanceof RequestRefusedException refused) {
                throw refused;
            }
            throw new RequestRefusedException("internal error: " + e.getCause());
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new RequestRefusedException("the sidecar is stopping");
        }
    }
}
