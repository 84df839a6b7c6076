// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.trust;

import io.carillon.group.transport.ChannelSecurity;
import io.carillon.group.transport.PeerAddress;
import io.carillon.replicator.node.GroupMember;
import io.carillon.replicator.node.TrustSource;
import io.carillon.setup.roster.RosterMessages.Place;
import io.carillon.setup.roster.Rosters;
import io.carillon.setup.roster.Sponsor;
import io.carillon.setup.trust.TrustDirectory;
import io.carillon.setup.trust.TrustKeeper;
import io.carillon.sidecar.admin.NodeStatus;
import io.carillon.wsrep.file.WholeFile;
import io.carillon.wsrep.options.OptionException;
import io.carillon.wsrep.options.ProviderOptions;
import io.carillon.wsrep.tls.TlsException;
import io.netty.handler.ssl.OpenSsl;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The option {@code carillon.trust} in a sidecar or an arbitrator.
 *
 * <p><b>Threading:</b> {@link #connects} on the engine's thread, and {@link #report} on one other thread.
 */
public final class MemberTrust implements TrustSource, AutoCloseable {
    /** This file of the state directory names the directory that the member has last used. */
    private static final String MEMORY = "trust";
    private static final Logger LOG = LoggerFactory.getLogger(MemberTrust.class);

    private final Sponsor.Host host;
    private final SnapshotWatch snapshots = new SnapshotWatch();
    private volatile @Nullable InUse inUse;
    private volatile boolean isReachable;
    private volatile boolean hasOpenLinks;

    private record InUse(TrustDirectory directory, TrustKeeper keeper, RosterSecurity security) {
    }

    public MemberTrust(final Sponsor.Host host) {
        this.host = host;
    }

    /** The directory that the member with this state has last used. */
    public static Optional<Path> remembered(final Path stateDirectory) throws IOException {
        final Path file = stateDirectory.resolve(MEMORY);
        return Files.exists(file) ? Optional.of(Path.of(Files.readString(file).strip())) : Optional.empty();
    }

    /** A second line of provider options hides the first one, and must not open the port without a word. */
    public static void requireNotForgotten(final Path stateDirectory, final ProviderOptions options) throws IOException {
        final Optional<Path> former = remembered(stateDirectory);
        if (former.isPresent() && options.text(ProviderOptions.TRUST).isEmpty()) {
            throw new IOException("this member has run with carillon.trust=" + former.get() + ", and that option is missing now. Does a"
                + " later wsrep_provider_options or wsrep_cluster_address hide it? To run without it on purpose, set carillon.trust=none");
        }
    }

    @Override
    public Optional<ChannelSecurity> connects(final GroupMember member, final String cluster, final List<String> addresses)
        throws OptionException, TlsException {
        final ProviderOptions options = member.settings().options();
        final Path state = member.directory().path();
        final Optional<Path> path = options.trust();
        isReachable = Exposure.isReachable(options);
        hasOpenLinks = Exposure.hasOpenLinks(options);
        try {
            requireNotForgotten(state, options);
            if (path.isEmpty()) {
                close();
                Files.deleteIfExists(state.resolve(MEMORY));
                return Optional.empty();
            }
            final InUse used = use(path.get(), cluster);
            final PeerAddress own = member.settings().advertised();
            used.directory.member().started(Optional.of(member.settings().name()).filter(Rosters::isName), Optional.of(place(own))
                .filter(place -> options.isSet("base_host") && !own.isWildcard() && Rosters.isUsable(place)));
            used.keeper.alsoCall(addresses.stream().map(address -> place(PeerAddress.parse(address, own.port()))).toList());
            WholeFile.secret(state.resolve(MEMORY), null).write(used.directory.path() + "\n");
            return Optional.of(used.security);
        } catch (final IOException e) {
            throw new TlsException(e.getMessage(), e);
        }
    }

    private static Place place(final PeerAddress address) {
        return Rosters.place(address.host(), address.port());
    }

    private InUse use(final Path path, final String cluster) throws IOException {
        final TrustDirectory directory = new TrustDirectory(path);
        final String ofKeys = directory.readMember().getRoster().getClusterName();
        if (!ofKeys.equals(cluster)) { // a clone that is meant for tests must not speak for its original
            throw new IOException("the keys in " + path + " are those of cluster " + ofKeys + ", and wsrep_cluster_name is " + cluster
                + ". To run this machine apart from that cluster, see \"Start over\" in security.md");
        }
        final InUse before = inUse;
        if (before != null && before.directory.path().equals(directory.path())) {
            return before;
        }
        close();
        final InUse next = new InUse(directory, new TrustKeeper(directory), new RosterSecurity(directory, host));
        next.keeper.start(() -> true);
        inUse = next;
        LOG.info("connections between nodes are encrypted: TLSv1.3 by {}, for the members that {} lists",
            OpenSsl.isAvailable() ? OpenSsl.versionString() : "the JDK", directory.path());
        return next;
    }

    public SecurityReport report(final NodeStatus status) {
        final InUse used = inUse;
        final List<String> awaited = used == null ? List.of() : used.directory.cached().getRoster().getAwaitedList();
        return new SecurityReport(hasOpenLinks || isReachable && !awaited.isEmpty(), isReachable && snapshots.areInClear(status), awaited,
            used == null ? "" : used.keeper.trouble());
    }

    @Override
    public void close() {
        Optional.ofNullable(inUse).ifPresent(used -> used.keeper.close());
        inUse = null;
    }
}
