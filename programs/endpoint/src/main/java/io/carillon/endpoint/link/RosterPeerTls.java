// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.carillon.service.process.UnixSockets;
import io.carillon.service.tls.OneKeyFactory;
import io.carillon.setup.roster.RosterMember;
import io.carillon.setup.roster.RosterMessages.Role;
import io.carillon.setup.trust.CurrentKey;
import io.carillon.setup.trust.RosterTrust;
import io.carillon.setup.trust.TrustDirectory;
import io.carillon.setup.trust.TrustKeeper;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;

/**
 * TLS between the endpoints of a roster. The links of a removed member are closed.
 *
 * <p><b>Threading:</b> any thread.
 */
public final class RosterPeerTls implements PeerTls {
    private static final long REVIEW_MS = 500;

    private final TrustDirectory directory;
    private final TrustKeeper keeper;
    private final SslContext connecting;
    private final SslContext listening;
    private final Map<Channel, SSLSession> established = new ConcurrentHashMap<>();
    private final Future<?> reviews;
    private int reviewedRemovals;

    /** While no sidecar runs in {@code stateDirectory}, this endpoint asks the other members for the roster. */
    public RosterPeerTls(final TrustDirectory directory, final Path stateDirectory, final ScheduledExecutorService timer)
        throws IOException {
        this.directory = directory;
        keeper = new TrustKeeper(directory);
        final CurrentKey key = new CurrentKey(directory);
        connecting = SslContextBuilder.forClient().keyManager(OneKeyFactory.of(key)).trustManager(new RosterTrust(directory, Role.NODE))
            .endpointIdentificationAlgorithm(null).sslProvider(SslProvider.OPENSSL).protocols(PROTOCOL).build();
        listening = SslContextBuilder.forServer(OneKeyFactory.of(key)).trustManager(new RosterTrust(directory, Role.NODE, Role.ENDPOINT))
            .clientAuth(ClientAuth.REQUIRE).sslProvider(SslProvider.OPENSSL).protocols(PROTOCOL).build();
        if (RosterMember.entryOf(directory.cached()).getRole() == Role.ENDPOINT) {
            directory.member().started(Optional.empty(), Optional.empty());
        }
        keeper.start(() -> !UnixSockets.isListening(stateDirectory.resolve("admin.sock")));
        reviews = timer.scheduleWithFixedDelay(this::reviewAll, REVIEW_MS, REVIEW_MS, TimeUnit.MILLISECONDS);
    }

    @Override
    public SslHandler newHandler(final Channel channel, final boolean connects) {
        final SslHandler handler = PeerTls.handlerOf(connects ? connecting : listening, channel);
        handler.handshakeFuture().addListener(done -> {
            if (done.isSuccess()) {
                established.put(channel, handler.engine().getSession());
                channel.closeFuture().addListener(closed -> established.remove(channel));
                review(channel, handler.engine().getSession());
            }
        });
        return handler;
    }

    private void reviewAll() {
        final int removals = directory.cached().getRoster().getRemovedCount();
        if (removals != reviewedRemovals) {
            reviewedRemovals = removals;
            established.forEach(this::review);
        }
    }

    private void review(final Channel channel, final SSLSession session) {
        if (RosterTrust.revocation(directory, session).isPresent()) {
            channel.close();
        }
    }

    @Override
    public void reread() {
        // Each handshake reads the directory.
    }

    @Override
    public void close() {
        reviews.cancel(false);
        keeper.close();
    }
}
