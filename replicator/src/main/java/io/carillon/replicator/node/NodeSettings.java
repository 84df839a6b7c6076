// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.node;

import io.carillon.certification.log.Durability;
import io.carillon.certification.log.LogConfig;
import io.carillon.certification.log.LogKey;
import io.carillon.certification.log.LogKeys;
import io.carillon.group.ProtocolRange;
import io.carillon.group.ring.OutagePolicy;
import io.carillon.group.ring.RingConfig;
import io.carillon.group.ring.TokenRotation;
import io.carillon.group.transport.LinkConfig;
import io.carillon.group.transport.LinkMode;
import io.carillon.group.transport.PeerAddress;
import io.carillon.group.transport.RingKey;
import io.carillon.group.transport.TransportConfig;
import io.carillon.group.transport.UdpConfig;
import io.carillon.group.transport.tls.TlsSettings;
import io.carillon.replicator.ReplicatorConfig;
import io.carillon.wsrep.options.OptionException;
import io.carillon.wsrep.options.ProviderOptions;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the provider's options mean for the parts of a node. */
public final class NodeSettings {
    private static final Logger LOG = LoggerFactory.getLogger(NodeSettings.class);
    private static final String BASE_HOST = "base_host";
    private static final String BASE_PORT = "base_port";
    private static final String LISTEN = "gmcast.listen_addr";
    private static final String BASE_DIR = "base_dir";
    private static final String HTTP = "carillon.http";
    /** That of Galera's clustercheck. */
    private static final int HTTP_PORT = 9200;

    private final String name;
    private final ProviderOptions options;
    private List<LogKey> givenKeys = List.of();

    private NodeSettings(final String name, final ProviderOptions options) {
        this.name = name;
        this.options = options;
    }

    /**
     * Reads the options of a server: what its addresses imply, then the sidecar's own configuration, then what the server says.
     *
     * @param name {@code wsrep_node_name}.
     * @param address {@code wsrep_node_address}.
     * @param dataDir of the server, or empty.
     * @param ownOptions the sidecar's.
     * @param serverOptions {@code wsrep_provider_options}.
     * @throws OptionException naming the first one that is unknown or has a bad value.
     */
    public static NodeSettings ofServer(final String name, final String address, final String dataDir, final String ownOptions,
        final String serverOptions) throws OptionException {
        final ProviderOptions options = new ProviderOptions();
        final PeerAddress node = nodeAddress(address);
        if (!node.host().isEmpty()) {
            options.derive(BASE_HOST, node.host());
            options.derive("ist.recv_addr", node.host());
        }
        if (!dataDir.isEmpty()) {
            options.derive(BASE_DIR, dataDir);
        }
        options.derive(BASE_PORT, Integer.toString(node.port()));
        final NodeSettings settings = new NodeSettings(name, options);
        settings.take(ownOptions);
        settings.take(serverOptions);
        settings.tls();
        if (!options.isSet("gcache.dir")) {
            options.derive("gcache.dir", options.text(BASE_DIR));
        }
        return settings;
    }

    /** Reads the options of a member without a server. */
    public static NodeSettings of(final String name, final String text) throws OptionException {
        final ProviderOptions options = new ProviderOptions();
        options.derive(BASE_PORT, Integer.toString(PeerAddress.DEFAULT_PORT));
        options.derive(BASE_HOST, ""); // others reach it where it listens
        final NodeSettings settings = new NodeSettings(name, options);
        settings.take(text);
        return settings;
    }

    /** More options before the node connects, as text; says which of them change nothing. */
    public void take(final String text) throws OptionException {
        options.withoutEffect(options.initialise(text)).forEach(LOG::warn);
    }

    /**
     * {@code wsrep_node_address}, of which only the host is needed: a port that is none is said and left out, as Galera does it.
     * Whether the host is one shows when somebody connects.
     */
    private static PeerAddress nodeAddress(final String text) {
        try {
            return PeerAddress.parse(text, PeerAddress.DEFAULT_PORT);
        } catch (final IllegalArgumentException e) {
            final int colon = text.lastIndexOf(':');
            final String host = text.substring(0, Math.max(colon, 0));
            LOG.info("wsrep_node_address: {}; using '{}' and port {}", e.getMessage(), host, PeerAddress.DEFAULT_PORT);
            return new PeerAddress(host, PeerAddress.DEFAULT_PORT);
        }
    }

    /** {@code wsrep_node_name}. */
    public String name() {
        return name;
    }

    public ProviderOptions options() {
        return options;
    }

    /**
     * Sets options of a running node, or nothing. Returns what was named.
     *
     * @throws OptionException also where they do not fit together.
     */
    Map<String, String> change(final String text) throws OptionException {
        final Map<String, String> before = new HashMap<>();
        options.changes(text).keySet().stream().filter(options::isSet).forEach(named -> before.put(named, options.text(named)));
        final Map<String, String> changed = options.change(text);
        try {
            ring();
            return changed;
        } catch (final IllegalArgumentException e) {
            changed.keySet().forEach(options::forget);
            before.forEach(options::derive);
            throw new OptionException(OptionException.Kind.BAD_VALUE, "'" + text + "' cannot be set: " + e.getMessage());
        }
    }

    /** The node connects: what was open is decided, and listed from now on. */
    public void connect() {
        if (!options.isSet(LISTEN)) {
            options.derive(LISTEN, listenText());
        }
        if (options.bool("socket.ssl") && !options.bool("socket.dynamic")) {
            options.derive(LISTEN, options.text(LISTEN).replaceFirst("^(?i:tcp)://", "ssl://"));
        }
        options.derive(BASE_PORT, Integer.toString(transport().listen().port()));
        options.connect();
    }

    private String listenText() {
        return options.isSet(LISTEN) ? options.text(LISTEN) : "tcp://0.0.0.0:" + options.text(BASE_PORT);
    }

    RingConfig ring() {
        final RingConfig defaults = RingConfig.defaults(name);
        final long suspectNs = options.durationNs("evs.suspect_timeout");
        final long holderNs = Math.max(defaults.quickSuspectNs(), Math.min(options.durationNs("carillon.ring.holder_timeout"), suspectNs));
        return new RingConfig(name, weight(), keepaliveNs(suspectNs), defaults.memberKeepaliveNs(), suspectNs,
            holderNs, defaults.joinNs(), defaults.installNs(), defaults.pauseNs(), defaults.entryLengthMax(),
            defaults.offeredBytesMax(), defaults.heldBytesMax(), defaults.pullBytes(), defaults.tokenPassAfter(), replicator().logReach(),
            "all".equals(options.text("carillon.ring.stability")), rotation()).speaking(announced());
    }

    private ProtocolRange announced() {
        final ProtocolRange own = ProtocolRange.OWN;
        return new ProtocolRange(own.oldest(), Math.clamp(options.integer("carillon.protocol"), own.oldest(), own.newest()));
    }

    /** Galera's users shorten the one timeout alone, down to the other: nobody is to be suspected between two signs of life. */
    private long keepaliveNs(final long suspectNs) {
        final long wanted = options.durationNs("evs.keepalive_period");
        return wanted > suspectNs ? wanted : Math.min(wanted, suspectNs / 2);
    }

    /** What each option may be was checked when it was set; here, whether they fit together. */
    private TokenRotation rotation() {
        final int window = (int) options.integer("carillon.ring.window");
        final int personal = (int) options.integer("carillon.ring.personal_window");
        final int accelerated = (int) options.integer("carillon.ring.accelerated_window");
        final long holdNs = options.durationNs("carillon.ring.token_hold");
        if (personal > window) {
            throw new IllegalArgumentException("carillon.ring.personal_window=" + personal + " is more than carillon.ring.window=" + window
                + ": one member cannot send more on a visit of the token than all may in a round");
        }
        if (accelerated > personal) {
            throw new IllegalArgumentException("carillon.ring.accelerated_window=" + accelerated
                + " is more than carillon.ring.personal_window=" + personal + ": only what a member may send can follow the token");
        }
        if (holdNs < TokenRotation.HOLD_MIN_NS) {
            throw new IllegalArgumentException("carillon.ring.token_hold=" + options.text("carillon.ring.token_hold")
                + " is too short: an idle token would keep the processors busy; it must be PT0.01S at least");
        }
        return new TokenRotation("rotate".equals(options.text("carillon.ring.token")), window, personal, accelerated, holdNs);
    }

    int expected() {
        return (int) options.integer("carillon.expect");
    }

    public int minVoters() {
        return (int) options.integer("carillon.min_voters");
    }

    /** Nodes that all start alike, as after {@code carillon join}, must find each other running, whenever the last of them comes. */
    boolean waitsWithoutLimit() {
        return (expected() > 0 || !options.text(ProviderOptions.TRUST).isEmpty()) && !options.isGiven("pc.wait_prim_timeout");
    }

    OutagePolicy outagePolicy() {
        return new OutagePolicy(options.durationNs("carillon.outage_wait"), options.bool("carillon.outage_wait_for_all"));
    }

    /** Where the others find this member. The host is empty where they know it better. */
    public PeerAddress advertised() {
        return transport().advertised();
    }

    TransportConfig transport() {
        final int port = (int) options.integer(BASE_PORT);
        final PeerAddress listen = PeerAddress.parse(listenText(), port);
        return TransportConfig.defaults().withListen(listen).withAdvertised(new PeerAddress(options.text(BASE_HOST), listen.port()))
            .withLinks(links(listen)).withUdp(udp(listen));
    }

    /** Over UDP, by itself or because there is a multicast address; null: over TCP. */
    private UdpConfig udp(final PeerAddress listen) {
        final String group = options.text("gmcast.mcast_addr");
        if (!options.usesUdp()) {
            return null;
        }
        if (!group.isEmpty() && options.isSet("carillon.ring.transport") && options.text("carillon.ring.transport").equals("tcp")) {
            throw new IllegalArgumentException("gmcast.mcast_addr needs UDP, and carillon.ring.transport is tcp: leave one of them out");
        }
        final boolean ssl = options.isSet("socket.ssl") ? options.bool("socket.ssl") : !options.text("socket.ssl_key").isEmpty();
        if (ssl) {
            throw new IllegalArgumentException("socket.ssl* encrypts TCP, but this node uses UDP: set carillon.ring.key, and remove"
                + " socket.ssl* or set socket.ssl=no");
        }
        final String key = options.text("carillon.ring.key");
        if (key.isEmpty()) {
            throw new IllegalArgumentException("carillon.ring.key: without a key, anyone can forge a member's UDP packets. Name a file with"
                + " a key, the same on all nodes (openssl rand -base64 32), or set none on a trusted network");
        }
        return new UdpConfig(key.equals("none") ? null : RingKey.read(Path.of(key)),
            group.isEmpty() ? null : PeerAddress.parse(group, listen.port()), (int) options.integer("gmcast.mcast_ttl"));
    }

    private LinkConfig links(final PeerAddress listen) {
        final List<LinkConfig.Network> further;
        try {
            further = LinkConfig.parse(options.text("carillon.ring.links"), listen.port());
        } catch (final IllegalArgumentException e) {
            throw new IllegalArgumentException("carillon.ring.links: " + e.getMessage(), e);
        }
        if (listen.isWildcard() && further.stream().anyMatch(network -> network.listen().port() == listen.port())) {
            throw new IllegalArgumentException("carillon.ring.links: port " + listen.port() + " of all addresses is taken by"
                + " gmcast.listen_addr; set that to this node's address on the first network, or give the links another port");
        }
        return LinkConfig.of(further, LinkMode.parse(options.text("carillon.ring.link_mode")));
    }

    /** Where load balancers ask, or null for nowhere. Without a host it is this machine's own. */
    public static PeerAddress http(final ProviderOptions options) {
        final String text = options.text(HTTP);
        if (text.isEmpty() || text.equals("none")) {
            return null;
        }
        try {
            final PeerAddress address = PeerAddress.parse(text.matches("[0-9]+") ? ":" + text : text, HTTP_PORT);
            return switch (address.host()) {
                case "" -> address.at("127.0.0.1");
                case "*" -> address.at("0.0.0.0");
                default -> address;
            };
        } catch (final IllegalArgumentException e) {
            throw new IllegalArgumentException(HTTP + ": " + e.getMessage(), e);
        }
    }

    /** What encrypts connections between nodes; null where nothing does. */
    TlsSettings tls() throws OptionException {
        if (!options.encrypts()) {
            return null;
        }
        return new TlsSettings(options.text("socket.ssl_cert"), options.text("socket.ssl_key"), options.text("socket.ssl_ca"),
            options.text("socket.ssl_password_file"), options.text("socket.ssl_cipher"), options.bool("socket.dynamic"));
    }

    /** Who sets a large cache wants members to come back without a snapshot that were away for long. */
    LogConfig log() {
        return LogConfig.defaults(durability()).retaining(options.integer("gcache.size")).with(logKeys());
    }

    /** Sets the keys for the log that come from elsewhere than the key file. The last one is the newest. */
    public void givenKeys(final List<LogKey> keys) {
        givenKeys = keys;
    }

    /** Reads the key file, if there is one. */
    public LogKeys logKeys() {
        return LogEncryption.keys(options, givenKeys);
    }

    Durability durability() {
        return Durability.parse(options.text("carillon.log.durability"));
    }

    public ReplicatorConfig replicator() {
        final ReplicatorConfig defaults = ReplicatorConfig.defaults();
        return new ReplicatorConfig(defaults.certifier(), (int) options.integer("gmcast.segment"), options.integer("repl.max_ws_size"),
            options.durationNs("pc.wait_prim_timeout"), options.durationNs("carillon.fate_timeout"),
            options.durationNs("carillon.sidecar_grace"),
            (int) options.integer("gcs.vote_policy"), flowLimits());
    }

    private ReplicatorConfig.FlowLimits flowLimits() {
        final boolean single = options.bool("gcs.fc_single_primary") || options.bool("gcs.fc_master_slave");
        return new ReplicatorConfig.FlowLimits(options.integer("gcs.fc_limit"), options.real("gcs.fc_factor"), !single,
            options.bool("gcs.sync_donor"));
    }

    private int weight() {
        return (int) options.integer("pc.weight");
    }
}
