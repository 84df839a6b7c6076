// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.trust;

import io.carillon.group.transport.ChannelSecurity;
import io.carillon.group.transport.ListedPeers;
import io.carillon.group.transport.PeerAddress;
import io.carillon.group.transport.tls.TlsSecurity;
import io.carillon.setup.roster.RosterMessages.Role;
import io.carillon.setup.roster.RosterMessages.Roster;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import io.carillon.setup.roster.Rosters;
import io.carillon.setup.roster.Sponsor;
import io.carillon.setup.trust.CurrentKey;
import io.carillon.setup.trust.RosterClient;
import io.carillon.setup.trust.RosterListener;
import io.carillon.setup.trust.RosterTrust;
import io.carillon.setup.trust.TrustDirectory;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Links of the ring between the nodes and arbitrators of a roster.
 *
 * <p><b>Threading:</b> the engine's thread, on which it reads no file.
 */
public final class RosterSecurity implements ChannelSecurity {
    /** The first handshake of a command takes a second of processor time, for which an overloaded machine needs ten. */
    private static final Duration CALL_PATIENCE = Duration.ofSeconds(30);
    private static final int PREFACE = ByteBuffer.wrap(RosterClient.PREFACE.getBytes(StandardCharsets.US_ASCII)).getInt();

    private final TrustDirectory directory;
    private final RosterListener listener;
    private final SslContext listening;
    private final SslContext connecting;

    public RosterSecurity(final TrustDirectory directory, final Sponsor.Host host) throws SSLException {
        this.directory = directory;
        listener = new RosterListener(directory, new Sponsor(directory.member(), host), CALL_PATIENCE);
        final CurrentKey key = new CurrentKey(directory);
        listening = context(SslContextBuilder.forServer(key).clientAuth(ClientAuth.REQUIRE));
        connecting = context(SslContextBuilder.forClient().keyManager(key).endpointIdentificationAlgorithm(null));
    }

    private SslContext context(final SslContextBuilder builder) throws SSLException {
        return builder.trustManager(new RosterTrust(directory, Role.NODE, Role.ARBITRATOR)).protocols("TLSv1.3").build();
    }

    @Override
    public SslHandler newHandler(final ByteBufAllocator allocator, final boolean initiator) {
        return TlsSecurity.newHandler(initiator ? connecting : listening, allocator);
    }

    /** Only until {@code carillon secure} has run on all members of an open cluster. */
    @Override
    public boolean takesClear() {
        return directory.cached().getRoster().getAwaitedCount() > 0;
    }

    @Override
    public @Nullable String objection(final SSLSession session) {
        return revocation(session).orElse(null);
    }

    @Override
    public Optional<String> revocation(final SSLSession session) {
        return RosterTrust.revocation(directory, session);
    }

    @Override
    public Optional<Consumer<Channel>> otherService(final int preface) {
        return preface == PREFACE ? Optional.of(listener::accept) : Optional.empty();
    }

    @Override
    public ListedPeers listedPeers() {
        final Roster roster = directory.cached().getRoster();
        return new ListedPeers(addresses(Rosters.entries(roster, entry -> Rosters.isInRing(entry) && entry.getHasStarted())),
            addresses(roster.getRemovedMap().values()), roster.getAwaitedCount() == 0);
    }

    private static Set<PeerAddress> addresses(final Collection<RosterEntry> entries) {
        return entries.stream().map(entry -> new PeerAddress(entry.getPlace().getHost(), entry.getPlace().getPort()))
            .collect(Collectors.toUnmodifiableSet());
    }
}
