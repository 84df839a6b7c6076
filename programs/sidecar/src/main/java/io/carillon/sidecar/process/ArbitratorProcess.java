// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import io.carillon.certification.log.LogKey;
import io.carillon.group.message.Configuration;
import io.carillon.group.transport.EngineLoop;
import io.carillon.group.transport.LoopTimer;
import io.carillon.replicator.Arbitrator;
import io.carillon.replicator.BackupRequest;
import io.carillon.replicator.GroupUrl;
import io.carillon.replicator.node.GroupMember;
import io.carillon.replicator.node.MemberOptions;
import io.carillon.replicator.node.NodeSettings;
import io.carillon.sidecar.admin.AdminRequests;
import io.carillon.sidecar.admin.AdminServer;
import io.carillon.sidecar.admin.AdminService;
import io.carillon.sidecar.admin.AdminSocket;
import io.carillon.sidecar.admin.ConflictsStatus;
import io.carillon.sidecar.admin.HealthChecks;
import io.carillon.sidecar.admin.OptionChange;
import io.carillon.sidecar.admin.Report;
import io.carillon.sidecar.admin.RequestRefusedException;
import io.carillon.sidecar.admin.Version;
import io.carillon.sidecar.monitor.Monitor;
import io.carillon.sidecar.trust.MemberTrust;
import io.carillon.sidecar.trust.SharedSettings;
import io.carillon.sst.SegmentDonorChoice;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.MetricSink;
import io.carillon.wsrep.options.OptionException;
import io.carillon.wsrep.tls.TlsException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.agrona.IoUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The process of an arbitrator from start to end.
 *
 * <p><b>Threading:</b> {@link #run} from the main thread; everything else on the engine's.
 */
public final class ArbitratorProcess {
    private static final Logger LOG = LoggerFactory.getLogger(ArbitratorProcess.class);
    private static final int OK = 0;
    private static final int FAILED = 1;
    private static final long SECOND_NS = 1_000_000_000L;
    private static final long CLOSE_PATIENCE_S = 5;

    private final ArbitratorConfig config;
    private final EngineLoop loop;
    private final AdminService service;
    private final Monitor monitor;
    private final MemberTrust trust;
    private final CompletableFuture<Integer> ended = new CompletableFuture<>();
    /** Nothing is left of it but what is to be. */
    private final CompletableFuture<Void> tidied = new CompletableFuture<>();
    private NodeSettings settings;
    private GroupMember member;
    private Arbitrator arbitrator;
    private LoopTimer second;
    private int status = OK;

    public ArbitratorProcess(final ArbitratorConfig config) {
        this.config = config;
        loop = EngineLoop.start("carillon-engine");
        loop.onFailure(cause -> fail(cause instanceof UncheckedIOException ? cause.getMessage() : "internal error: " + cause));
        service = new AdminService(loop, this::report, null);
        monitor = new Monitor(service, () -> HealthChecks.OF_ARBITRATOR);
        trust = new MemberTrust(new SharedSettings(service, monitor::status));
        monitor.security(trust::report);
    }

    /** Runs until it is told to end, cannot go on, or the backup is made; the exit status. */
    public int run() throws IOException {
        final Path directory = config.log() != null ? config.log() : temporary();
        AdminServer admin = null;
        try {
            loop.execute(() -> begin(directory));
            Runtime.getRuntime().addShutdownHook(new Thread(this::terminated, "carillon-shutdown"));
            Files.createDirectories(directory);
            monitor.start();
            admin = AdminServer.start(AdminSocket.of(directory), monitor.answering(new AdminRequests(service)));
            return ended.join();
        } finally {
            if (admin != null) {
                admin.close();
            }
            monitor.close();
            trust.close();
            if (config.log() == null) {
                IoUtil.delete(directory.toFile(), false);
            }
            tidied.complete(null);
        }
    }

    private Path temporary() throws IOException {
        return config.workdir() == null ? Files.createTempDirectory("carillon-arbitrator")
            : Files.createTempDirectory(Files.createDirectories(config.workdir()), "carillon-arbitrator");
    }

    private void begin(final Path directory) {
        try {
            settings = NodeSettings.of(config.name(), config.options());
            final StringJoiner inAddress = new StringJoiner(";");
            GroupUrl.parse(config.address(), 0).options().forEach((name, value) -> inAddress.add(name + "=" + value.replace(";", "\\;")));
            settings.take(inAddress.toString());
            if (config.log() == null) {
                settings.options().derive("carillon.log.durability", "memory"); // it is deleted with the process
                settings.givenKeys(List.of(LogKey.random())); // so nobody has to keep a key for it
            }
            final GroupUrl group = GroupUrl.parse(config.address(), (int) settings.options().integer("base_port"));
            if (group.addresses().isEmpty()) {
                throw new IllegalArgumentException("the address " + config.address()
                    + " names no node: an arbitrator cannot begin a group");
            }
            settings.connect();
            member = GroupMember.open(loop, directory, settings, this::fail);
            member.trustSource(trust);
            member.connects(config.group(), group.addresses());
            member.configure();
            arbitrator = new Arbitrator(member.group(), config.name(), (int) settings.options().integer("gmcast.segment"),
                Configuration::viewOf, new SegmentDonorChoice(), member, settings.replicator().logReach(), this::close);
            if (!config.sst().isEmpty()) {
                arbitrator.backup(new BackupRequest(config.sst(), config.donor(), this::backedUp));
            }
            member.group().listener(arbitrator);
            second = loop.timer(this::tick);
            tick();
            LOG.info("Arbitrator {} (process {}) looks for group '{}' at {}, {}", Version.text(), ProcessHandle.current().pid(),
                config.group(), group.withoutOptions(), config.log() == null ? "holds write sets until it exits" : "log in " + directory);
            arbitrator.join(config.group(), group.addresses());
        } catch (final OptionException | TlsException | IllegalArgumentException | UncheckedIOException e) {
            fail(e.getMessage());
        }
    }

    private void tick() {
        arbitrator.tick();
        second.deadline(loop.nowNs() + SECOND_NS);
    }

    private void backedUp(final int code) {
        if (code == 0) {
            LOG.info("The backup is made");
        } else {
            LOG.error("The backup failed with error {}; the log of the node that ran it has the reason", -code);
            status = FAILED;
        }
        member.group().leave();
    }

    private Report report() {
        return arbitrator == null || member == null ? null : new ArbitratorReport();
    }

    private void fail(final String why) {
        LOG.error("The arbitrator cannot go on: {}", why);
        status = FAILED;
        close();
    }

    /** It has left, or cannot. */
    private void close() {
        try {
            if (second != null) {
                second.cancel();
            }
            if (member != null) {
                member.close();
                member = null;
            }
        } finally {
            ended.complete(status);
        }
    }

    /** Leaves in order, and ends. Any thread. */
    public void leave() {
        loop.execute(() -> {
            if (member == null) {
                ended.complete(status);
            } else {
                member.group().leave();
            }
        });
    }

    /** SIGTERM or SIGINT: the hook must not return before it has left, and write sets are deleted that were to go with it. */
    private void terminated() {
        try {
            leave();
            ended.get(CLOSE_PATIENCE_S, TimeUnit.SECONDS);
            tidied.get(CLOSE_PATIENCE_S, TimeUnit.SECONDS);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (final ExecutionException | TimeoutException e) {
            LOG.warn("The arbitrator has not left in order within {} s", CLOSE_PATIENCE_S);
        }
    }

    /** The {@link Report} of a member without a server. */
    private final class ArbitratorReport extends Report {
        ArbitratorReport() {
            super(config.name(), member, arbitrator.view());
        }

        @Override
        protected ConflictsStatus conflicts() throws RequestRefusedException {
            throw new RequestRefusedException("an arbitrator certifies nothing: ask a node that has a server");
        }

        @Override
        protected void set(final String text, final Consumer<OptionChange> done) throws RequestRefusedException {
            try {
                if (settings.options().changes(text).containsKey("evs.evict")) {
                    throw new RequestRefusedException("an arbitrator cannot evict a member: set evs.evict on a node that has a server");
                }
                final Map<String, String> changed = new MemberOptions(settings, member).change(text);
                LoggingSetup.debug(settings.options().bool("debug"));
                done.accept(new OptionChange(settings.options().withoutEffect(changed), ""));
            } catch (final OptionException | TlsException e) {
                throw new RequestRefusedException(e.getMessage());
            }
        }

        @Override
        protected String state(final ClusterMember self) {
            return "Arbitrator";
        }

        @Override
        protected int serverPid() {
            return 0;
        }

        @Override
        protected void positions(final Map<String, Long> into) {
            // It has no others than the log's.
        }

        @Override
        protected void metrics(final MetricSink into) {
            // It has no engine.
        }

        @Override
        protected void queues(final Map<String, Long> into) {
            // Nothing waits here.
        }
    }
}
