// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.process;

import io.carillon.endpoint.cluster.ClusterFeed;
import io.carillon.endpoint.link.NativeLibraries;
import io.carillon.endpoint.process.EndpointSettings.PeerKeys;
import io.carillon.endpoint.process.EndpointSettings.PeerRoster;
import io.carillon.service.process.ListenAddress;
import io.carillon.service.process.SystemdNotice;
import io.carillon.setup.certificate.Issuer;
import io.carillon.setup.roster.Rosters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The process from start to end.
 *
 * <p><b>Threading:</b> {@link #run} from the main thread.
 */
public final class EndpointProcess {
    private static final Logger LOG = LoggerFactory.getLogger(EndpointProcess.class);
    private static final String UNKNOWN_VERSION = "development";
    /** For all that ends after the clients. */
    private static final long END_MS = 5000;

    private final EndpointSettings settings;
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    public EndpointProcess(final EndpointSettings settings) {
        this.settings = settings;
    }

    /** Version of this build. */
    public static String version() {
        final String version = EndpointProcess.class.getPackage().getImplementationVersion();
        return version == null ? UNKNOWN_VERSION : version;
    }

    /** Runs until a signal ends it; the exit status. Throws {@link IOException} for the operator where it cannot begin. */
    public int run() throws IOException {
        if (settings.offersTls() && settings.clientTls() == null) { // loading Bouncy Castle takes as long as the next steps
            Thread.ofPlatform().name("endpoint-warm-up").daemon().start(() -> Issuer.selfSigned("warm-up"));
        }
        NativeLibraries.check();
        final Path state = settings.stateDirectory();
        checkOpenFiles();
        final PeerKeys certificates = settings.peerTls() != null ? settings.peerTls() : NodeCertificates.PACKAGED.find();
        if (!settings.hasServer()) {
            prepareWithoutServer(state, certificates);
        }
        try (ClusterFeed feed = settings.hasServer() ? new ClusterFeed(state) : new ClusterFeed(() -> seeds(certificates));
            RunningEndpoint endpoint = new RunningEndpoint(settings, feed, state, certificates)) {
            endpoint.open();
            endpoint.announceTo(feed::serves);
            endpoint.describeSessionsTo(feed::sessions);
            endpoint.prepareFailovers();
            feed.borrowsFrom(endpoint.peerFeeds());
            final SystemdNotice service = new SystemdNotice(endpoint.aside(), System.getenv("NOTIFY_SOCKET"));
            Runtime.getRuntime().addShutdownHook(new Thread(this::terminated, "endpoint-shutdown"));
            HangUpSignal.runs(endpoint::reread);
            service.ready();
            LOG.info("Endpoint {} (process {}) {} listens at {}", version(), ProcessHandle.current().pid(),
                settings.hasServer() ? "of the node in " + state : "without a server", String.join(", ", endpoint.listens()));
            stopped.join();
            service.stopping(settings.drainTimeoutMs() + END_MS);
            endpoint.drain();
            endpoint.awaitDrained(settings.drainTimeoutMs());
        } finally {
            ended.complete(null);
        }
        return 0;
    }

    /** With a roster, the endpoint also finds the nodes that have joined after it. */
    private List<ListenAddress> seeds(final @Nullable PeerKeys certificates) {
        return !(certificates instanceof PeerRoster roster) ? settings.seeds() : Stream.concat(settings.seeds().stream(),
            Rosters.entries(roster.directory().cached().getRoster(), Rosters::isNode).stream()
                .map(node -> settings.seeds().getFirst().at(node.getPlace().getHost()))).distinct().toList();
    }

    private void prepareWithoutServer(final Path state, final @Nullable PeerKeys certificates) throws IOException {
        if (certificates == null && !settings.seeds().stream().allMatch(ListenAddress::isLoopback)) {
            throw new IOException("an endpoint with seeds needs a certificate of the cluster's CA: set peer_cert, peer_key and peer_ca");
        }
        try {
            Files.createDirectories(state);
        } catch (final IOException e) {
            throw new IOException("the directory " + state + " for the endpoint's admin socket cannot be made (" + e
                + "): name another one with --state", e);
        }
    }

    private void checkOpenFiles() throws IOException {
        final long limit = OpenFiles.limit();
        if (OpenFiles.clients(limit) < settings.connectionsMax()) {
            LOG.warn("connections_max = {} needs more open files than the {} that this process may have: there is room for {} clients."
                + " Raise LimitNOFILE of the service, or ulimit -n", settings.connectionsMax(), limit, OpenFiles.clients(limit));
        }
    }

    /** SIGTERM or SIGINT: the process ends when this returns. */
    private void terminated() {
        stopped.complete(null);
        try {
            ended.get(settings.drainTimeoutMs() + END_MS, TimeUnit.MILLISECONDS);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (final ExecutionException | TimeoutException e) {
            LOG.warn("The endpoint did not end in order: {}", e.toString());
        }
    }
}
