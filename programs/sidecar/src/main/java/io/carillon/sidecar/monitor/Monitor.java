// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.carillon.group.MemberId;
import io.carillon.group.transport.tls.TlsSecurity;
import io.carillon.replicator.ReplicationCounts;
import io.carillon.service.http.HttpReply;
import io.carillon.service.tls.FileWatch;
import io.carillon.sidecar.admin.AdminRequests;
import io.carillon.sidecar.admin.AdminService;
import io.carillon.sidecar.admin.ConflictsStatus;
import io.carillon.sidecar.admin.HealthChecks;
import io.carillon.sidecar.admin.NodeNotices;
import io.carillon.sidecar.admin.NodeSample;
import io.carillon.sidecar.admin.NodeStatus;
import io.carillon.sidecar.admin.Report;
import io.carillon.sidecar.admin.RequestRefusedException;
import io.carillon.sidecar.backup.BackupState;
import io.carillon.sidecar.scrub.ScrubState;
import io.carillon.sidecar.trust.SecurityReport;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.SessionGroup;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches a member for its operators. Each second it takes a few counts from the engine, for the curves and the {@link Pulses}. Everything
 * else is collected only when somebody asks. The engine's thread only copies values; files, JSON and text are this class's work, on a
 * thread of its own.
 *
 * <p><b>Threading:</b> any thread.
 */
public final class Monitor implements AutoCloseable {
    /** The request at the admin socket for the document of {@link #status}. */
    public static final String REQUEST = "overview";
    private static final Logger LOG = LoggerFactory.getLogger(Monitor.class);
    private static final long HANG_MS = 2000;
    private static final long ANSWER_MS = 8000;
    private static final int PAYLOADS_MAX = 256;

    /** The fields of {@code status} stand at the top, as in the answer to the request {@code status}. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    private record Document(@JsonUnwrapped @Nullable NodeStatus status, @Nullable String error, Overview overview) {
    }

    /** The engine dates its counts, since they may wait for this thread for longer than a second. */
    private record Tick(String node, ReplicationCounts counts, long atNs, long timeMs, @Nullable Path dataDirectory,
        @Nullable TlsSecurity tls) {
    }

    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1,
        Thread.ofPlatform().name("carillon-monitor").daemon().factory(), new ThreadPoolExecutor.DiscardPolicy());
    private final AdminService service;
    private final Supplier<HealthChecks> health;
    private final Curves curves = new Curves();
    private final Pulses pulses = new Pulses();
    private final BackupPulses backups = new BackupPulses();
    private final TransferWatch transfers = new TransferWatch();
    private final History history = new History();
    private final Semaphore payloads = new Semaphore(PAYLOADS_MAX);
    private final SharedRounds<String> statuses = new SharedRounds<>(thread, this::makeStatus);
    private final SharedRounds<String> allCurves = new SharedRounds<>(thread, this::makeCurves);
    private final SharedRounds<HttpReply> scrapes = new SharedRounds<>(thread, this::makeMetrics);
    private final SharedRounds<String> reports = new SharedRounds<>(thread, () -> makeReport(false));
    private final SharedRounds<String> reportsWithCurve = new SharedRounds<>(thread, () -> makeReport(true));
    private final PeerReports peers = new PeerReports(new EngineLinks(), thread, curve -> (curve ? reportsWithCurve : reports).join());
    private volatile Supplier<@Nullable List<SessionGroup>> sessions = () -> null;
    private volatile Supplier<NodeNotices> notices = () -> NodeNotices.NONE;
    private volatile Supplier<ScrubState> scrub = () -> ScrubState.NONE;
    private volatile Supplier<@Nullable BackupState> backup = () -> null;
    private volatile Consumer<BackupState> backupListener = state -> { };
    private volatile BiConsumer<MemberId, byte[]> listeners = (from, payload) -> { };
    private volatile Function<NodeStatus, SecurityReport> security = status -> SecurityReport.NONE;
    private volatile String page = "";
    // On the monitor's thread:
    /** A question that the engine has not answered in time. No other is asked until it has, so that none pile up. */
    private CompletableFuture<?> overdue = CompletableFuture.completedFuture(null);
    private @Nullable Path dataDirectory;
    private @Nullable TlsSecurity tls;
    private @Nullable FileWatch certificates;
    /** On the engine's thread. */
    private ClusterView seen = ClusterView.NONE;

    public Monitor(final AdminService service, final Supplier<HealthChecks> health) {
        this.service = service;
        this.health = health;
    }

    /** Once the member exists: begins the curves, answers other members, and reloads certificates when their files change. */
    public void start() {
        service.submit(report -> {
            report.member().group().diagnostics().listener(this::onPayload);
            return true;
        });
        thread.scheduleWithFixedDelay(this::tick, 0, 1, TimeUnit.SECONDS);
    }

    /** For work with files that no commit waits for. */
    public ScheduledExecutorService timer() {
        return thread;
    }

    /** Sets who knows the sessions of the node's endpoint; null from there means that no endpoint is connected. */
    public void sessions(final Supplier<@Nullable List<SessionGroup>> source) {
        sessions = source;
    }

    /** Sets who knows the notices of the node's server. An arbitrator has none. */
    public void notices(final Supplier<NodeNotices> source) {
        notices = source;
    }

    /** Sets who knows the state of the scrub. An arbitrator has none. */
    public void scrub(final Supplier<ScrubState> source) {
        scrub = source;
    }

    /** Sets who knows the state of the backup, which is null without a place, and who hears the states of the other members. */
    public void backup(final Supplier<@Nullable BackupState> source, final Consumer<BackupState> listener) {
        backup = source;
        backupListener = listener;
    }

    /** Adds somebody who also gets the members' payloads, on the engine's thread. Call it before {@link #start}. */
    public void alsoHear(final BiConsumer<MemberId, byte[]> listener) {
        listeners = listeners.andThen(listener);
    }

    /** Sets who knows how the member's links and snapshots are protected. */
    public void security(final Function<NodeStatus, SecurityReport> source) {
        security = source;
    }

    /** Sets the address of the live page. */
    public void page(final String address) {
        page = address;
    }

    /** A pass of the engine ends; on its thread. Costs one comparison if nothing has changed. */
    public void passEnds(final ClusterView view) {
        if (view != seen) {
            seen = view;
            final long timeMs = System.currentTimeMillis();
            thread.execute(() -> history.viewChanged(view, timeMs));
        }
    }

    /** The node's status and the {@link Overview}, as JSON. */
    public CompletableFuture<String> status() {
        return statuses.join();
    }

    /** The {@link Curves} of all members by their names, as JSON. */
    public CompletableFuture<String> curves() {
        return allCurves.join();
    }

    public CompletableFuture<HttpReply> metrics() {
        return scrapes.join();
    }

    /** What the admin socket answers: this class {@link #REQUEST}, and {@code others} the rest. */
    public Function<String, String> answering(final AdminRequests others) {
        return request -> !request.equals(REQUEST) ? others.answer(request) : status().orTimeout(ANSWER_MS, TimeUnit.MILLISECONDS)
            .exceptionally(failure -> MonitorJson.write(Map.of("error", "no overview could be made: " + (failure instanceof TimeoutException
                ? "the sidecar has not finished it within " + ANSWER_MS / 1000 + " s. Check the machine's load, and retry" : failure))))
            .join();
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }

    // ---- the monitor's thread

    /** Completes on this thread. It fails with a {@link TimeoutException} while the engine hangs. */
    private <T> CompletableFuture<T> ask(final Function<Report, T> question) {
        if (!overdue.isDone()) {
            return CompletableFuture.failedFuture(new TimeoutException());
        }
        final CompletableFuture<T> answer = service.submit(question);
        return answer.copy().orTimeout(HANG_MS, TimeUnit.MILLISECONDS).whenCompleteAsync((value, failure) -> {
            if (!answer.isDone()) {
                overdue = answer;
            }
        }, thread);
    }

    /** Why the engine has not answered; throws what is no such reason. */
    private static Throwable excuse(final Throwable failure) {
        final Throwable cause = failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        if (cause instanceof TimeoutException || cause instanceof RequestRefusedException) {
            return cause;
        }
        throw new CompletionException(cause);
    }

    private void tick() {
        ask(report -> {
            final String data = report.member().settings().options().text("base_dir");
            return new Tick(report.member().settings().name(), report.counts(), System.nanoTime(), System.currentTimeMillis(),
                data.startsWith("/") ? Path.of(data) : null, report.member().tls());
        }).thenAcceptAsync(this::onTick, thread).exceptionally(failure -> {
            LOG.debug("the curves lack a point", failure);
            return null;
        });
    }

    private void onTick(final Tick tick) {
        curves.add(tick.counts, tick.atNs, tick.timeMs);
        curves.last(1).forEach(point -> sendPulse(Pulses.encode(tick.node, notices.get().lock() != NodeNotices.Lock.NONE, point)));
        Optional.ofNullable(backup.get()).map(BackupPulses::encode).ifPresent(this::sendPulse);
        pulses.forgetOld(tick.atNs);
        dataDirectory = tick.dataDirectory;
        if (tick.dataDirectory != null) {
            transfers.tick(tick.counts, tick.dataDirectory, tick.timeMs);
        }
        if (tick.tls != tls) {
            if (certificates != null) {
                certificates.close();
            }
            tls = tick.tls;
            certificates = tls == null ? null : new FileWatch(tls.settings().files(), thread).start(tls::reload, FileWatch.PERIOD_MS);
        }
    }

    private void sendPulse(final byte[] pulse) {
        service.submit(report -> broadcast(report, pulse));
    }

    /** On the engine's thread. */
    private static List<MemberId> broadcast(final Report report, final byte[] payload) {
        return report.member().group().diagnostics().broadcast(report.member().group().view(), payload);
    }

    private ClusterFacts facts(final NodeSample sample, final MemberReport own, final Map<String, PeerReports.Answer> answers) {
        final Map<String, BackupState> states = new HashMap<>(backups.states(System.nanoTime()));
        Optional.ofNullable(backup.get()).ifPresent(state -> states.put(sample.ring().id(), state));
        return ClusterFacts.of(sample, own, answers, pulses.locked(System.nanoTime()), states, System.currentTimeMillis());
    }

    private MemberReport report(final NodeSample sample, final boolean withCurve) {
        final ReplicationCounts counts = sample.counts();
        final List<SessionGroup> groups = sessions.get();
        final List<ConflictsStatus.Conflict> conflicts = sample.conflicts() == null ? List.of() : sample.conflicts().latest();
        final long nowNs = System.nanoTime();
        final long reachNs = curves.reachNs(sample.status().positions().getOrDefault("oldest", 0L), nowNs);
        return new MemberReport(sample.status().version(), health.get().server(), sample.stoppedBecause(), Curves.lag(counts),
            curves.lagSeconds(counts, nowNs), curves.slowsWriters(),
            MemberReport.Disks.of(sample.log(), reachNs, dataDirectory),
            sample.certificateExpiry() == null ? -1 : sample.certificateExpiry().toEpochMilli(), sample.status().losses(),
            sample.otherGroupsNode(), MemberReport.linksOf(sample.ring()),
            transfers.figures(counts, curves, nowNs, System.currentTimeMillis()), groups != null, groups == null ? List.of() : groups,
            conflicts.subList(Math.max(0, conflicts.size() - OverviewBuilder.CONFLICTS_MAX), conflicts.size()), sample.settings(),
            curves.last(withCurve ? Integer.MAX_VALUE : 1), notices.get(), scrub.get(), security.apply(sample.status()));
    }

    private CompletableFuture<String> makeReport(final boolean withCurve) {
        return ask(Report::sample).thenApply(sample -> MonitorJson.write(report(sample, withCurve)));
    }

    /** The others are asked first, so that this node's own part is fresh even if one of them is slow. */
    private CompletableFuture<ClusterFacts> collect(final boolean withCurves) {
        return peers.ask(withCurves).thenCompose(answers -> ask(Report::sample)
            .thenApply(sample -> facts(sample, report(sample, withCurves), answers)));
    }

    private CompletableFuture<String> makeStatus() {
        return collect(false).thenApply(facts -> new Document(facts.sample().status(), null,
                new OverviewBuilder(facts).build(page, history.events(facts.sample()))))
            .exceptionally(failure -> withoutEngine(excuse(failure))).thenApply(MonitorJson::write);
    }

    private Document withoutEngine(final Throwable excuse) {
        if (excuse instanceof TimeoutException) {
            return new Document(null, "the engine has not answered for " + HANG_MS / 1000 + " seconds: it hangs, or the machine is"
                + " overloaded", Overview.only(page, "This node's sidecar hangs, and the node takes no writes.", new Overview.Problem(
                    Level.ERROR, "sidecar-hangs", "", -1, "The sidecar's engine does not answer: it hangs, or the machine is overloaded.",
                    "Check this machine's disks and load. The other nodes show the cluster.", "")));
        }
        return new Document(null, excuse.getMessage(), Overview.only(page, "This node has no server, and takes no writes.",
            new Overview.Problem(Level.ERROR, "server-down", "", -1, "No database server has connected to this sidecar.",
                "Start the server, or read in its log why it does not start.", "")));
    }

    private CompletableFuture<String> makeCurves() {
        return collect(true).handle((facts, failure) -> {
            final Map<String, List<Curves.Point>> all = new TreeMap<>();
            if (failure != null) {
                LOG.debug("there are no curves", excuse(failure));
                return MonitorJson.write(all);
            }
            pulses.names().forEach(name -> all.put(name, pulses.curve(name, List.of(), 0)));
            for (final SeenMember member : facts.members()) {
                final MemberReport report = member.report();
                all.put(member.name(), pulses.curve(member.name(), report == null ? List.of() : report.curve(), member.clockOffsetMs()));
            }
            return MonitorJson.write(all);
        });
    }

    /** Prometheus asks every node, so no node asks the others. */
    private CompletableFuture<HttpReply> makeMetrics() {
        return ask(Report::sample).handle((sample, failure) -> {
            final NodeMetrics metrics = new NodeMetrics(health.get());
            if (failure != null) {
                LOG.debug("only the health checks are measured", excuse(failure));
                return metrics.reply();
            }
            final MemberReport own = report(sample, false);
            return metrics.with(facts(sample, own, Map.of()), own).reply();
        });
    }

    /** On the engine's thread. Payloads are dropped while many wait. */
    private void onPayload(final MemberId from, final byte[] payload) {
        listeners.accept(from, payload);
        if (payloads.tryAcquire()) {
            final long receivedMs = System.currentTimeMillis();
            thread.execute(() -> {
                payloads.release();
                peers.onPayload(from, payload, receivedMs);
                pulses.onPayload(from.toString(), payload, receivedMs, System.nanoTime());
                backups.onPayload(from.toString(), payload, System.nanoTime()).ifPresent(backupListener);
            });
        }
    }

    private final class EngineLinks implements PeerReports.Links {
        @Override
        public CompletableFuture<List<MemberId>> broadcast(final byte[] payload) {
            return ask(report -> Monitor.broadcast(report, payload));
        }

        @Override
        public void send(final MemberId member, final byte[] payload) {
            service.submit(report -> report.member().group().diagnostics().send(member, payload));
        }
    }
}
