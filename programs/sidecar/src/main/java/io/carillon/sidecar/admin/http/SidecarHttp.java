// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin.http;

import io.carillon.group.transport.EngineLoop;
import io.carillon.service.http.HttpAccess;
import io.carillon.service.http.HttpListener;
import io.carillon.service.http.HttpReply;
import io.carillon.service.http.HttpRoutes;
import io.carillon.sidecar.admin.HealthChecks;
import io.carillon.sidecar.monitor.Monitor;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sidecar's port for HTTP. Whatever is no request for one of its routes gets the answer of Galera's {@code clustercheck}. An address
 * that is taken is tried again until it is free; the node goes on without.
 *
 * <p><b>Threading:</b> {@link #start} and {@link #close} from any thread, everything else on a thread of its own.
 */
public final class SidecarHttp implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SidecarHttp.class);
    private static final long LISTEN_AGAIN_NS = 1_000_000_000L;

    private final EngineLoop loop = EngineLoop.start("carillon-http");
    private final HttpOptions options;
    private final Supplier<HealthChecks> health;
    private final Monitor monitor;
    private final HttpAccess access;
    private final boolean isOnlyForBalancers;
    private volatile boolean isTakenSaid;
    private volatile @Nullable Channel listening;

    private SidecarHttp(final HttpOptions options, final Supplier<HealthChecks> health, final Monitor monitor) {
        this.options = options;
        this.health = health;
        this.monitor = monitor;
        isOnlyForBalancers = options.isOnlyForBalancers();
        access = new HttpAccess(options.secrets(), monitor.timer());
    }

    /** Reads the files that the options name, and begins to listen. */
    public static SidecarHttp start(final HttpOptions options, final Supplier<HealthChecks> health, final Monitor monitor) {
        final SidecarHttp http = new SidecarHttp(options, health, monitor);
        http.access.loadOrWarn();
        http.loop.execute(http::listen);
        return http;
    }

    public HttpOptions options() {
        return options;
    }

    private HttpRoutes routes() {
        final HttpRoutes routes = new HttpRoutes().otherwise(new ClustercheckFallback(options, health))
            .check("/live", () -> check(health.get().live(), "The node is live.", "The node is not live."))
            .check("/ready", () -> check(health.get().ready(), "The node is ready.", "The node is not ready."))
            .check("/writer", () -> check(health.get().writer(), "This node is the writer.", "This node is not the writer."));
        return isOnlyForBalancers ? routes : routes
            .guarded("/metrics", monitor::metrics)
            .guarded("/api/status", () -> monitor.status().thenApply(HttpReply::json))
            .guarded("/api/curves", () -> monitor.curves().thenApply(HttpReply::json))
            .events("/api/events", monitor::status)
            .guarded(LivePage.PATH, () -> CompletableFuture.supplyAsync(LivePage::reply, monitor.timer()))
            .guarded(LivePage.PATH + "/", () -> CompletableFuture.completedFuture(
                HttpReply.text(HttpResponseStatus.FOUND, "The page has no slash at its end.").with("Location", ".." + LivePage.PATH)));
    }

    /** A reason can name members and errors, so a port that is open without a token says only that the check has failed. */
    private HttpReply check(final @Nullable String reason, final String passed, final String failed) {
        return HttpReply.check(reason != null && isOnlyForBalancers ? failed : reason, passed);
    }

    private void listen() {
        new ServerBootstrap().group(loop.eventLoop()).channel(loop.serverSocketChannel())
            .option(ChannelOption.SO_BACKLOG, HttpListener.WAITING_MAX)
            .childOption(ChannelOption.ALLOCATOR, loop.allocator())
            .childHandler(new HttpListener(routes(), access))
            .bind(options.address().socketAddress()).addListener(bound -> listens((ChannelFuture) bound));
    }

    private void listens(final ChannelFuture bound) {
        if (bound.isSuccess()) {
            listening = bound.channel();
            LOG.info("The health check for load balancers listens at http://{}", options.address());
            monitor.page(isOnlyForBalancers ? "" : options.page());
            return;
        }
        if (!isTakenSaid) {
            isTakenSaid = true;
            LOG.info("The health check for load balancers cannot listen at http://{} ({}), and tries again. Servers on one host need an"
                + " address each: carillon.http", options.address(), bound.cause().getMessage());
        }
        loop.schedule(this::listen, LISTEN_AGAIN_NS);
    }

    /** Where it listens, or null while it cannot. */
    @Nullable InetSocketAddress boundAddress() {
        final Channel channel = listening;
        return channel == null ? null : (InetSocketAddress) channel.localAddress();
    }

    /** Tells whether it has said that it cannot listen. */
    boolean isTakenSaid() {
        return isTakenSaid;
    }

    /** Stops listening, and closes the connections that are open. */
    @Override
    public void close() {
        access.close();
        loop.close();
        monitor.page("");
    }
}
