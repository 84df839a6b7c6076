// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import io.carillon.group.MemberId;
import io.carillon.group.transport.EngineLoop;
import io.carillon.mysql.ipc.ServerSuspects;
import io.carillon.replicator.members.MemberInfo;
import io.carillon.replicator.members.MemberState;
import io.carillon.replicator.node.Node;
import io.carillon.sidecar.scrub.Scrub;
import io.carillon.sidecar.scrub.ScrubJson;
import io.carillon.sidecar.scrub.ScrubNews;
import io.carillon.sidecar.scrub.ScrubState;
import io.carillon.sidecar.scrub.WorkerProcess;
import io.carillon.sidecar.tunnel.Tunnels;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.options.ProviderOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects the {@link Scrub} and the {@link Tunnels} to a node's engine, and keeps their work off the engine's thread.
 *
 * <p><b>Threading:</b> as each method says. The scrub runs on the monitor's thread.
 */
final class NodeScrub implements Scrub.Host {
    private static final Logger LOG = LoggerFactory.getLogger(NodeScrub.class);
    private static final long LOOK_NS = TimeUnit.SECONDS.toNanos(1);

    private final EngineLoop loop;
    private final NodeHost host;
    private final Path directory;
    private final Executor thread;
    private final Scrub scrub;
    private volatile @Nullable Tunnels tunnels;
    private volatile Tunnels.Ends ends = Tunnels.Ends.NONE;
    // On the engine's thread:
    private String sqlSocket = "";
    private ClusterView seen = ClusterView.NONE;

    NodeScrub(final EngineLoop loop, final NodeHost host, final Path directory, final Executor monitorThread) {
        this.loop = loop;
        this.host = host;
        this.directory = directory;
        thread = task -> monitorThread.execute(() -> {
            try {
                task.run();
            } catch (final RuntimeException e) {
                LOG.warn("Internal error in the scrub, which goes on", e);
            }
        });
        scrub = new Scrub(directory, this);
    }

    /** On a thread that may wait, once the node exists. */
    void start() {
        try {
            tunnels = Tunnels.start(directory, () -> ends, this::send);
        } catch (final IOException e) {
            LOG.warn("No socket for the scrub, which cannot compare this node: {}", e.getMessage());
        }
        onEngine(this::look);
    }

    /** After {@link #start} has returned, and after the monitor's thread has ended. */
    void close() {
        if (tunnels != null) {
            tunnels.close();
        }
        scrub.close();
    }

    ScrubState state() {
        return scrub.state();
    }

    /** What the admin socket answers: this class {@link ScrubNews#REQUEST}, and {@code others} the rest. */
    Function<String, String> answering(final Function<String, String> others) {
        return request -> request.startsWith(ScrubNews.REQUEST) ? answer(request.substring(ScrubNews.REQUEST.length()))
            : others.apply(request);
    }

    private String answer(final String json) {
        try {
            final ScrubNews news = ScrubJson.read(json, ScrubNews.class);
            return ScrubJson.write(CompletableFuture.supplyAsync(() -> scrub.hear(news), thread).orTimeout(1, TimeUnit.MINUTES).join());
        } catch (final IOException | CompletionException e) {
            return ScrubJson.write(Map.of("error", "the scrub has not taken the request: " + e.getMessage()));
        }
    }

    /** On the engine's thread. */
    void onServer(final ServerSuspects said) {
        if (!sqlSocket.equals(said.sqlSocket())) {
            sqlSocket = said.sqlSocket();
            ends = ends();
        }
        if (!said.suspects().isEmpty()) {
            thread.execute(() -> scrub.suspect(said.suspects()));
        }
    }

    /** A pass of the engine ends; on its thread. A command may follow a new view at once. */
    void passEnds(final ClusterView view) {
        if (view != seen) {
            seen = view;
            ends = ends();
        }
    }

    /** On the engine's thread. */
    void onPayload(final MemberId from, final byte[] payload) {
        final Tunnels started = tunnels;
        if (started != null && Tunnels.isSegment(payload)) {
            started.onPayload(from.toString(), payload);
        } else if (Scrub.isPayload(payload)) {
            thread.execute(() -> scrub.onPayload(from.toString(), payload));
        }
    }

    private void look() {
        final Node node = host.node();
        if (node != null) {
            final ProviderOptions options = node.settings().options();
            final ClusterView view = node.replicator().view();
            final Scrub.Standing standing = new Scrub.Standing(view.isPrimary() ? view.history().toString() : "",
                node.group().self().toString(), servers(node), isFit(), options.bool("carillon.scrub"),
                Math.max(1, TimeUnit.NANOSECONDS.toMillis(options.durationNs("carillon.scrub.period"))),
                (int) options.integer("carillon.scrub.load"));
            thread.execute(() -> scrub.tick(standing));
            loop.schedule(this::look, LOOK_NS);
        }
    }

    private Tunnels.Ends ends() {
        final Node node = host.node();
        if (node == null) {
            return Tunnels.Ends.NONE;
        }
        final ClusterMember self = node.replicator().view().self();
        final boolean isRelative = !sqlSocket.isEmpty() && !sqlSocket.startsWith("/") && !sqlSocket.startsWith("@");
        final String path = isRelative ? node.settings().options().text("base_dir") + '/' + sqlSocket : sqlSocket;
        return new Tunnels.Ends(servers(node).keySet(), path, self != null && MemberInfo.isStockMySql(self.product()));
    }

    private static Map<String, String> servers(final Node node) {
        final ClusterView view = node.replicator().view();
        return !view.isPrimary() ? Map.of() : view.members().stream().filter(member -> !member.comment().equals("Arbitrator"))
            .collect(Collectors.toUnmodifiableMap(ClusterMember::id, ClusterMember::name));
    }

    private boolean isFit() {
        return tunnels != null && !sqlSocket.isEmpty() && host.isServerSettled();
    }

    @Override
    public void send(final String member, final byte[] payload) {
        onEngine(() -> {
            final Node node = host.node();
            if (node != null) {
                node.replicator().members().stream().map(MemberState::id).filter(id -> id.toString().equals(member)).forEach(id -> {
                    if (id.equals(node.group().self())) {
                        onPayload(id, payload);
                    } else {
                        node.group().diagnostics().send(id, payload);
                    }
                });
            }
        });
    }

    private void onEngine(final Runnable task) {
        try {
            loop.execute(task);
        } catch (final RejectedExecutionException e) {
            LOG.debug("the sidecar exits, so the scrub sends nothing more", e);
        }
    }

    @Override
    public Scrub.Worker startWorker() throws IOException {
        return new WorkerProcess(directory);
    }

    @Override
    public long nowNs() {
        return System.nanoTime();
    }

    @Override
    public long nowMs() {
        return System.currentTimeMillis();
    }
}
