// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.trust;

import io.carillon.group.transport.LinkConfig;
import io.carillon.group.transport.PeerAddress;
import io.carillon.service.process.ServerOptions;
import io.carillon.wsrep.options.OptionException;
import io.carillon.wsrep.options.ProviderOptions;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Tells from a node's settings what strangers on its network can do. Status and doctor share these rules and their words. */
public final class Exposure {
    public static final String OPEN_LINKS = "open-links";
    public static final String HALF_SECURED = "half-secured";
    public static final String CLEAR_SNAPSHOTS = "clear-snapshots";
    public static final String SECURE_ADVICE = "Encrypt the cluster, as security.md describes. With systemd, begin on the first node with:";
    public static final String SECURE_COMMAND = "carillon secure";
    public static final String SNAPSHOT_ADVICE = "Encrypt snapshots on all nodes, as by-hand.md describes.";
    /** By series, the first release whose scripts fail instead of sending in clear what they cannot encrypt (MDEV-28233). */
    private static final Map<String, Integer> STRICT_SCRIPTS = Map.of("10.11", 19, "11.4", 13, "11.8", 9, "12.3", 3);
    private static final Pattern VERSION = Pattern.compile("(\\d+\\.\\d+)\\.(\\d+)");

    private Exposure() {
    }

    public static String openLinksOf(final String nodes) {
        return "The links of " + nodes + " need no certificate. Whoever can connect to the port for replication can join, and read and"
            + " change all data.";
    }

    public static String clearSnapshotsOf(final String nodes) {
        return "The snapshots of " + nodes + " can travel in clear, with all rows and the hashes of all passwords.";
    }

    /** Whether the node listens beyond loopback. No name is looked up. */
    public static boolean isReachable(final ProviderOptions options) {
        final String host = PeerAddress.parse(options.text("gmcast.listen_addr"), PeerAddress.DEFAULT_PORT).host();
        return !isLoopback(host) || LinkConfig.parse(options.text("carillon.ring.links"), PeerAddress.DEFAULT_PORT).stream()
            .anyMatch(network -> !isLoopback(network.listen().host()));
    }

    public static boolean isLoopback(final String host) {
        final InetAddress literal = NetUtil.createInetAddressFromIpAddressString(host);
        return literal == null ? host.equals("localhost") : literal.isLoopbackAddress();
    }

    public static boolean hasOpenLinks(final ProviderOptions options) throws OptionException {
        return isReachable(options) && (options.usesUdp() ? options.text("carillon.ring.key").equals("none")
            : options.trust().isEmpty() && (!options.encrypts() || options.bool("socket.dynamic")));
    }

    /** {@code scripts} is the section [sst]. Nothing is claimed of an operator's own method. */
    public static boolean hasClearSnapshots(final boolean isMySql, final ServerOptions server, final ServerOptions scripts) {
        if (isMySql) {
            return server.text("clone_ssl_ca", "").isEmpty();
        }
        final String mode = scripts.text("ssl_mode", server.text("ssl_mode", "")).toUpperCase(Locale.ROOT);
        final boolean asksForTls = !mode.isEmpty() && !mode.equals("DISABLED");
        final String encrypt = scripts.text("encrypt", server.text("encrypt", "0"));
        return switch (server.text("wsrep_sst_method", "rsync")) {
            case "mariabackup" -> !encrypt.equals("1")
                && (scripts.text("transferfmt", "").equals("nc") || !asksForTls && encrypt.equals("0"));
            case "rsync", "rsync_wan" -> !asksForTls && !(mode.isEmpty() && scripts.has("tkey") && scripts.has("tcert"));
            case "mysqldump" -> true;
            default -> false;
        };
    }

    /** The release to which this MariaDB must be upgraded before its snapshots are sure to be encrypted; empty if they are. */
    public static Optional<String> releaseWithStrictScripts(final String version) {
        final Matcher number = VERSION.matcher(version);
        return !number.find() ? Optional.empty() : Optional.ofNullable(STRICT_SCRIPTS.get(number.group(1)))
            .filter(least -> Integer.parseInt(number.group(2)) < least).map(least -> number.group(1) + "." + least);
    }
}
