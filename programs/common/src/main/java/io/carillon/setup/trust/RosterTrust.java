// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.trust;

import io.carillon.setup.roster.Identity;
import io.carillon.setup.roster.RosterMessages.MemberRecord;
import io.carillon.setup.roster.RosterMessages.Role;
import io.carillon.setup.roster.RosterMessages.Roster;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import io.carillon.setup.roster.Rosters;
import io.netty.handler.ssl.ResumableX509ExtendedTrustManager;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Admits to a link the members that the roster lists at the time of the handshake, if they have one of some roles.
 *
 * <p><b>Threading:</b> any thread.
 */
public final class RosterTrust extends X509ExtendedTrustManager implements ResumableX509ExtendedTrustManager {
    private final TrustDirectory directory;
    private final Set<Role> roles;

    public RosterTrust(final TrustDirectory directory, final Role... roles) {
        this.directory = directory;
        this.roles = Set.of(roles);
    }

    /** Why an established link must be closed; empty while both ends are members. This does no I/O. */
    public static Optional<String> revocation(final TrustDirectory directory, final SSLSession session) {
        final MemberRecord own = directory.cached();
        try {
            return own.getRoster().getRemovedCount() == 0 ? Optional.empty()
                : Stream.of(own.getId(), X509Signatures.claimedId(session.getPeerCertificates()[0]))
                    .filter(own.getRoster()::containsRemoved).findFirst()
                    .map(id -> own.getRoster().getRemovedOrThrow(id).getName() + " was removed from the cluster");
        } catch (final SSLPeerUnverifiedException e) {
            return Optional.of("it has shown no certificate");
        }
    }

    private void check(final X509Certificate[] chain) throws CertificateException {
        final Identity peer = X509Signatures.identify(chain);
        final Roster roster = CurrentKey.latest(directory).getRoster();
        final RosterEntry entry = peer.entryIn(roster).orElseThrow(() -> new CertificateException(peer.whyUnlisted(roster)));
        if (!roles.contains(entry.getRole())) {
            throw new CertificateException(entry.getName() + " has the role " + Rosters.text(entry.getRole())
                + ", which does not open this link");
        }
    }

    @Override
    public void checkClientTrusted(final X509Certificate[] chain, final String authType) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(final X509Certificate[] chain, final String authType, final Socket socket) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkClientTrusted(final X509Certificate[] chain, final String authType, final SSLEngine engine)
        throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(final X509Certificate[] chain, final String authType) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(final X509Certificate[] chain, final String authType, final Socket socket) throws CertificateException {
        check(chain);
    }

    @Override
    public void checkServerTrusted(final X509Certificate[] chain, final String authType, final SSLEngine engine)
        throws CertificateException {
        check(chain);
    }

    @Override
    public void resumeClientTrusted(final X509Certificate[] chain, final SSLEngine engine) throws CertificateException {
        check(chain);
    }

    @Override
    public void resumeServerTrusted(final X509Certificate[] chain, final SSLEngine engine) throws CertificateException {
        check(chain);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
