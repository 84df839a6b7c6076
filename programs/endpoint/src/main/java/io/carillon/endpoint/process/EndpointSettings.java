// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.process;

import io.carillon.endpoint.admin.ControlClient;
import io.carillon.endpoint.link.AddressRanges;
import io.carillon.service.http.HttpSecrets;
import io.carillon.service.process.ListenAddress;
import io.carillon.service.process.ServerOptions;
import io.carillon.service.process.StateDirectories;
import io.carillon.setup.trust.TrustDirectory;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What an endpoint is told when it starts; {@link EndpointOption} explains each.
 *
 * @param listen null: no clients by TCP.
 * @param listenReads null: no clients that only read.
 * @param listenSocket null: no clients by a Unix socket.
 * @param server Unix socket of the own server.
 * @param state null: that of the only node.
 * @param peers null: no other endpoint reaches the own server.
 * @param advertise null: made of the node's own address.
 * @param peerTls null: that of the node.
 * @param clientTls null: a self-signed certificate is shown, if TLS is offered.
 * @param metrics null: nobody is to ask.
 * @param http null: nobody is to ask.
 * @param seeds empty: the endpoint runs beside a server.
 */
public record EndpointSettings(@Nullable ListenAddress listen, @Nullable ListenAddress listenReads, @Nullable Path listenSocket,
    boolean oneWriter, Path server, @Nullable Path state, @Nullable ListenAddress peers, @Nullable ListenAddress advertise,
    @Nullable PeerKeys peerTls, boolean offersTls, @Nullable KeyFiles clientTls, AddressRanges proxyNetworks, int connectionsMax,
    long holdMs, boolean replays, long idleReadTimeoutMs, long drainTimeoutMs, @Nullable ListenAddress metrics,
    @Nullable ListenAddress http, HttpSecrets httpSecrets, List<ListenAddress> seeds, String serverUser) {
    /** Read where the command line names no other file. */
    public static final Path USUAL_FILE = Path.of("/etc/carillon/endpoint.conf");
    private static final String CHOICE = "--state DIR, or state = DIR in the configuration file";
    /** For the admin socket of an endpoint without a server; the packaged unit makes it. */
    private static final Path RUNTIME_DIRECTORY = Path.of("/run/carillon-endpoint");
    private static final int CLIENTS_MAX = 1_000_000;
    /** In a node's state directory: what its sidecar opens for endpoints, and what is there before it runs. */
    private static final String[] OF_SIDECARS = {"endpoint.sock", "node.state"};

    /** A certificate and its key, as PEM. */
    public record KeyFiles(Path certificate, Path key) {
    }

    /**
     * What endpoints show each other, as PEM.
     *
     * @param authority null: that in {@code certificate}.
     * @param password of the key, on the first line of the file; null: it needs none.
     */
    public record PeerFiles(Path certificate, Path key, @Nullable Path authority, @Nullable Path password) implements PeerKeys {
    }

    /** The directory that {@code carillon join} has made. */
    public record PeerRoster(TrustDirectory directory) implements PeerKeys {
    }

    /** How endpoints recognise each other. */
    public sealed interface PeerKeys {
    }

    /**
     * Reads {@code file}, or the usual one if that is there, and {@code arguments} of the command line over it. Throws
     * {@link IllegalArgumentException} saying what cannot be used, where it stands, and what is allowed.
     */
    public static EndpointSettings of(final @Nullable Path file, final Map<EndpointOption, String> arguments) {
        final OptionValues values = OptionValues.of(file == null && Files.exists(USUAL_FILE) ? USUAL_FILE : file, arguments);
        final ListenAddress listen = values.address(EndpointOption.LISTEN);
        final ListenAddress listenReads = values.address(EndpointOption.LISTEN_READS);
        final Path socket = values.path(EndpointOption.LISTEN_SOCKET);
        if (listen == null && listenReads == null && socket == null) {
            throw values.bad(EndpointOption.LISTEN, "clients need an address: listen, listen_reads or listen_socket", null);
        }
        final List<ListenAddress> seeds = seeds(values);
        final Path state = seeds.isEmpty() || values.has(EndpointOption.STATE) ? values.path(EndpointOption.STATE) : RUNTIME_DIRECTORY;
        return new EndpointSettings(listen, listenReads, socket, isOneWriter(values),
            Objects.requireNonNullElseGet(values.path(EndpointOption.SERVER), ServerOptions::usualSocket),
            state, seeds.isEmpty() ? values.address(EndpointOption.PEERS) : null,
            advertise(values), peerTls(values), values.yes(EndpointOption.SSL), clientTls(values),
            networks(values),
            values.number(EndpointOption.CONNECTIONS_MAX, 1, CLIENTS_MAX), values.ms(EndpointOption.HOLD),
            values.yes(EndpointOption.REPLAY), values.ms(EndpointOption.IDLE_READ_TIMEOUT), values.ms(EndpointOption.DRAIN_TIMEOUT),
            values.address(EndpointOption.METRICS), values.address(EndpointOption.HTTP), httpSecrets(values), seeds,
            seeds.isEmpty() ? System.getProperty("user.name") : values.text(EndpointOption.SERVER_USER));
    }

    private static List<ListenAddress> seeds(final OptionValues values) {
        final List<ListenAddress> seeds = values.read(EndpointOption.SEEDS,
            text -> Stream.of(text.split("[,\\s]+")).filter(seed -> !seed.isEmpty()).map(EndpointSettings::seed).toList());
        if (!seeds.isEmpty() && !isOneWriter(values)) {
            throw values.bad(EndpointOption.WRITERS, "that needs a server beside the endpoint: remove either writers or seeds", null);
        }
        return seeds;
    }

    private static ListenAddress seed(final String text) {
        final boolean isBareIpv6 = !text.startsWith("[") && NetUtil.isValidIpV6Address(text);
        final String host = isBareIpv6 ? "[" + text + "]" : text;
        final String expected = "hosts with commas between, each as HOST, HOST:PORT or [IPV6]:PORT";
        try {
            final ListenAddress seed = ListenAddress.parse(host.matches(".*:[0-9]+") ? host : host + EndpointOption.PEERS.standard());
            if (!seed.isWildcard() && seed.port() != 0) {
                return seed;
            }
        } catch (final IllegalArgumentException e) {
            throw new IllegalArgumentException(expected, e);
        }
        throw new IllegalArgumentException(expected);
    }

    /** Tells whether the endpoint runs beside a server. */
    boolean hasServer() {
        return seeds.isEmpty();
    }

    private static HttpSecrets httpSecrets(final OptionValues values) {
        final Path certificate = values.path(EndpointOption.HTTP_SSL_CERT);
        final Path key = values.path(EndpointOption.HTTP_SSL_KEY);
        if (certificate == null || key == null) {
            checkNone(values, EndpointOption.HTTP_SSL_CERT, EndpointOption.HTTP_SSL_KEY);
        }
        return new HttpSecrets("http_", values.path(EndpointOption.HTTP_TOKEN_FILE), certificate, key);
    }

    private static boolean isOneWriter(final OptionValues values) {
        return values.read(EndpointOption.WRITERS, text -> switch (text.toLowerCase(Locale.ROOT)) {
            case "one" -> true;
            case "all" -> false;
            default -> throw new IllegalArgumentException("one or all");
        });
    }

    private static @Nullable ListenAddress advertise(final OptionValues values) {
        final ListenAddress address = values.address(EndpointOption.ADVERTISE);
        if (address != null && (address.isWildcard() || address.port() == 0)) {
            throw values.bad(EndpointOption.ADVERTISE, "other nodes need a host and a port", null);
        }
        return address;
    }

    private static @Nullable KeyFiles clientTls(final OptionValues values) {
        final Path certificate = values.path(EndpointOption.SSL_CERT);
        final Path key = values.path(EndpointOption.SSL_KEY);
        if (certificate == null || key == null) {
            checkNone(values, EndpointOption.SSL_CERT, EndpointOption.SSL_KEY);
            return null;
        }
        if (!values.yes(EndpointOption.SSL)) {
            throw values.bad(EndpointOption.SSL, "ssl_cert is set, which needs TLS: remove either ssl or ssl_cert and ssl_key", null);
        }
        return new KeyFiles(certificate, key);
    }

    private static @Nullable PeerKeys peerTls(final OptionValues values) {
        final Path trust = values.path(EndpointOption.TRUST);
        final Path certificate = values.path(EndpointOption.PEER_CERT);
        final Path key = values.path(EndpointOption.PEER_KEY);
        final Path authority = values.path(EndpointOption.PEER_CA);
        if (certificate == null || key == null || authority == null) {
            checkNone(values, EndpointOption.PEER_CERT, EndpointOption.PEER_KEY, EndpointOption.PEER_CA);
            return trust == null ? null : new PeerRoster(new TrustDirectory(trust));
        }
        if (trust != null) {
            throw values.bad(EndpointOption.TRUST, "remove either trust, or peer_cert, peer_key and peer_ca", null);
        }
        return new PeerFiles(certificate, key, authority, null);
    }

    /** Half of what TLS needs would be none, without a word. */
    private static void checkNone(final OptionValues values, final EndpointOption... together) {
        for (final EndpointOption option : together) {
            if (values.has(option)) {
                throw values.bad(option, "these options go together: "
                    + String.join(", ", Stream.of(together).map(EndpointOption::shownAs).toList()), null);
            }
        }
    }

    private static AddressRanges networks(final OptionValues values) {
        try {
            return AddressRanges.parse(values.text(EndpointOption.PROXY_NETWORKS));
        } catch (final IllegalArgumentException e) {
            throw values.bad(EndpointOption.PROXY_NETWORKS, String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * The state directory of the node beside the endpoint. Throws {@link IOException} that says what to do where none is named, and there
     * is not exactly one.
     */
    public Path stateDirectory() throws IOException {
        return state != null ? state : StateDirectories.PACKAGED.only(CHOICE, Path::toString, OF_SIDECARS);
    }

    /** As {@link #stateDirectory}, of an endpoint that runs. */
    public Path runningStateDirectory() throws IOException {
        return state != null ? state
            : StateDirectories.PACKAGED.running(CHOICE, Path::toString, ControlClient.SOCKET, OF_SIDECARS[0], OF_SIDECARS[1]);
    }
}
