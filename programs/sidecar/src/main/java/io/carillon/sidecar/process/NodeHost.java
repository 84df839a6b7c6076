// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import io.carillon.certification.log.DiskSpace;
import io.carillon.certification.log.LogKey;
import io.carillon.group.MemberId;
import io.carillon.group.RingView;
import io.carillon.group.transport.EngineLoop;
import io.carillon.group.transport.LoopTimer;
import io.carillon.mysql.ipc.Hello;
import io.carillon.mysql.ipc.ServerHealth;
import io.carillon.mysql.ipc.ServerNotices;
import io.carillon.mysql.ipc.ServerSuspects;
import io.carillon.mysql.ipc.SessionHost;
import io.carillon.mysql.ipc.SessionRefusedException;
import io.carillon.replicator.ClusterRoom;
import io.carillon.replicator.NodeSession;
import io.carillon.replicator.Replicator;
import io.carillon.replicator.node.Node;
import io.carillon.replicator.node.NodeSettings;
import io.carillon.replicator.node.PeerAdmission;
import io.carillon.replicator.node.TrustSource;
import io.carillon.sidecar.admin.NodeNotices;
import io.carillon.sidecar.admin.ServerCondition;
import io.carillon.sidecar.admin.Version;
import io.carillon.sidecar.admin.http.HttpOptions;
import io.carillon.sidecar.state.DataStamp;
import io.carillon.sidecar.state.StampedPositions;
import io.carillon.sidecar.state.StatePlacement;
import io.carillon.wsrep.LongDdl;
import io.carillon.wsrep.LostTransaction;
import io.carillon.wsrep.MetricSink;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.PositionStore;
import io.carillon.wsrep.ReplicatedApplication;
import io.carillon.wsrep.ReplicationEngine;
import io.carillon.wsrep.SharedPositions;
import io.carillon.wsrep.TermGate;
import io.carillon.wsrep.WsrepStatus;
import io.carillon.wsrep.options.OptionException;
import io.carillon.wsrep.tls.TlsException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the node when its server first says what it wants, and gives it to every later session of that server.
 *
 * <p><b>Threading:</b> the engine's thread.
 */
final class NodeHost implements SessionHost {
    private static final Logger LOG = LoggerFactory.getLogger(NodeHost.class);

    private static final long END_LOOK_NS = 10_000_000L;
    /** A copy of the data directory that is older than this when the server is killed does not pass for a crashed one. */
    private static final long STAMP_NS = 1_000_000_000L;

    private final EngineLoop loop;
    private final Path directory;
    private final boolean isChild;
    private final String ownOptions;
    private final Consumer<String> failed;
    private final Runnable standstill;
    private final PeerAdmission peers;
    private final NodeHealth health;
    private final LoopTimer looks;
    private final LoopTimer ends;
    private final LoopTimer stamps;
    private final GuardFacts facts = new GuardFacts();
    private Consumer<ServerSuspects> suspects = said -> { };
    private TrustSource trust = TrustSource.NONE;
    private Node node;
    private @Nullable DataStamp stamp;
    /** The end of the log when the stamp last advanced. */
    private long stampedSeqno;
    private @Nullable StatePlacement placement;
    private SharedPositions positions = SharedPositions.unshared();
    private TermGate gate = TermGate.unshared();
    /** The server's options that it was opened with, as they were typed. */
    private String options;
    /** The server that was here last: it adds to its options what is set while it runs. */
    private UUID server;
    /** The directories of the log's files, and of the server's data. */
    private List<Path> disks = List.of();
    private ServerProcess process = new ServerProcess(0, "");

    /** {@code standstill} is run when the server has stood still for longer than a member of the group may. */
    NodeHost(final EngineLoop loop, final Path directory, final boolean isChild, final String ownOptions, final Consumer<String> failed,
        final Runnable standstill) {
        this.loop = loop;
        this.standstill = standstill;
        this.directory = directory;
        this.isChild = isChild;
        this.ownOptions = ownOptions;
        this.failed = failed;
        peers = new PeerAdmission(loop::schedule);
        health = new NodeHealth(loop::nowNs);
        looks = loop.timer(this::look);
        ends = loop.timer(this::lookForItsEnd);
        stamps = loop.timer(this::advanceStamp);
    }

    /** The node, or null before the first session. */
    Node node() {
        return node;
    }

    /** Whether clients may be sent to the server. */
    NodeHealth health() {
        return health;
    }

    /** Whether the server may be compared or copied. During {@code carillon alter} the definitions differ on purpose. */
    boolean isServerSettled() {
        final Replicator replicator = node.replicator();
        final ServerCondition condition = health.checks().server();
        return replicator.isPrimary()
            && (replicator.state() == NodeState.SYNCED || (replicator.state() == NodeState.DONOR && !replicator.counts().isDonating()))
            && (condition == ServerCondition.RUNNING || condition == ServerCondition.READ_ONLY)
            && health.notices().lock() == NodeNotices.Lock.NONE && !health.isLeased() && health.notices().interruptedAlter().isEmpty()
            && replicator.longDdls().values().stream().allMatch(ddl -> ddl.phase() == LongDdl.Phase.ENDED);
    }

    void trustSource(final TrustSource source) {
        trust = source;
    }

    /** Sets who hears what the scrub needs of the server. */
    void onSuspects(final Consumer<ServerSuspects> listener) {
        suspects = listener;
    }

    /** Hears what another member has sent outside of the order. */
    void onPayload(final MemberId from, final byte[] payload) {
        facts.onPayload(from.toString(), payload, loop.nowNs());
    }

    /** How far the node is, as other processes see it. */
    SharedPositions positions() {
        return positions;
    }

    /** Until a server connects, nothing else shows that the engine runs. */
    void awaitServer() {
        looks.deadline(loop.nowNs() + NodeHealth.LOOK_NS);
        health.detached();
    }

    private void look() {
        if (node == null) {
            awaitServer();
            return;
        }
        node.replicator().room().measured(disks.stream().map(DiskSpace::of).toList());
        final ClusterRoom.Shortage shortage = node.replicator().room().shortage();
        health.shortage(shortage);
        health.look(NodeStanding.of(node), node.settings().options());
        looks.deadline(loop.nowNs() + NodeHealth.LOOK_NS);
        final long standstillNs = health.standstillNs();
        node.replicator().standsStill(standstillNs > 0 || health.isStalled());
        node.replicator().pauses(health.lock().isPauseBeforeHandover());
        node.replicator().refuses(health.isReadOnly() || health.lock().yieldsWriter() || shortage == ClusterRoom.Shortage.OF_NODE,
            health.isUnusable(node.replicator().state()));
        if (standstillNs > 0 && standstillNs >= node.settings().options().durationNs("evs.suspect_timeout") && hasOthers()) {
            standstill.run();
        }
    }

    /** The server has closed its connection. If it is no more, nothing can come of what it did. */
    private void lookForItsEnd() {
        if (process.hasEnded()) {
            node.replicator().ended();
            health.exited();
        } else {
            ends.deadline(loop.nowNs() + END_LOOK_NS);
        }
    }

    private boolean hasOthers() {
        return node.replicator().isPrimary() && node.replicator().members().size() > 1;
    }

    @Override
    public Attachment attach(final Hello hello, final ReplicatedApplication application, final AllowList allowList)
        throws SessionRefusedException {
        try {
            final NodeSettings settings = NodeSettings.ofServer(hello.nodeName(), hello.nodeAddress(), hello.dataDir(), ownOptions,
                hello.options());
            HttpOptions.of(settings.options()); // refuses the server now if they are wrong
            final List<LogKey> keyring = hello.logKeys().stream().map(LogKey::new).toList();
            if (node == null) {
                settings.givenKeys(keyring);
                LoggingSetup.debug(settings.options().bool("debug"));
                node = open(hello, settings);
                node.onDebug(LoggingSetup::debug);
                node.group().admission(peers);
                node.member().trustSource(trust);
                share();
                options = hello.options();
            } else if (!hello.session().equals(server)) {
                if (!hello.options().equals(options)) {
                    LOG.warn("wsrep_provider_options has changed, but this sidecar still uses '{}': restart it, too", options);
                }
                // The server may have got a keyring, or a new key, with its restart.
                node.settings().givenKeys(keyring);
                node.member().keys(node.settings().logKeys());
            }
            server = hello.session();
            final Path log = node.member().log().locationOf(directory);
            disks = hello.dataDir().isEmpty() ? List.of(log) : List.of(log, Path.of(hello.dataDir()));
            process = ServerProcess.of(hello.pid());
            ends.cancel();
            node.attach(session(hello), application);
            peers.attach(allowList::ask);
            health.attached();
            look();
            return new Session();
        } catch (final OptionException | TlsException | IllegalArgumentException | UncheckedIOException e) {
            throw new SessionRefusedException(WsrepStatus.NODE_FAIL, e.getMessage(), e);
        }
    }

    private Node open(final Hello hello, final NodeSettings settings) throws OptionException, TlsException {
        if (hello.dataDir().isEmpty()) {
            return Node.open(loop, directory, settings, failed);
        }
        closePlacement(); // of an attempt that failed
        placement = new StatePlacement(Path.of(hello.dataDir()), hello.nodeName(), settings.options().text("carillon.dir"), isChild);
        return Node.open(loop, directory, placement, settings, failed);
    }

    private void closePlacement() {
        if (placement != null) {
            placement.close();
        }
    }

    private void share() {
        try {
            gate = TermGate.create(directory);
            positions = SharedPositions.create(directory);
            node.replicator().share(positions);
        } catch (final IOException e) {
            LOG.warn("Endpoints are not told how far this node is, since {} cannot be used: {}", directory, e.toString());
        }
        node.replicator().share(gate);
    }

    private void advanceStamp() {
        final long seqno = node.member().log().endSeqno();
        if (stamp != null && seqno != stampedSeqno) {
            stampedSeqno = seqno;
            stamp.advance();
        }
        stamps.deadline(loop.nowNs() + STAMP_NS);
    }

    private void closeStamp() {
        stamps.cancel();
        if (stamp != null) {
            stamp.close();
            stamp = null;
        }
    }

    private PositionStore stampedPositions(final Path dataDirectory) {
        if (stamp == null || !stamp.isOf(dataDirectory)) {
            closeStamp();
            stamp = new DataStamp(node.member().directory(), dataDirectory);
        }
        stamps.deadline(loop.nowNs() + STAMP_NS);
        return new StampedPositions(dataDirectory, stamp);
    }

    private NodeSession session(final Hello hello) {
        final PositionStore store = hello.dataDir().isEmpty() ? PositionStore.NONE : stampedPositions(Path.of(hello.dataDir()));
        return new NodeSession(hello.session(), hello.nodeName(), hello.incoming(), store, hello.state(), hello.received(),
            hello.released(), hello.openCalls(), hello.awaitsSnapshot(), hello.gives());
    }

    /** Tells whether the node is still a member although its server has failed. That server does not disconnect when it stops. */
    boolean isLogging() {
        return node != null && node.member().isLogging();
    }

    /** The process ends, its server does not: leaves the group in order. {@code left} runs then. */
    void retire(final Runnable left) {
        if (node == null) {
            left.run();
        } else {
            node.retire(left);
        }
    }

    void close() {
        looks.cancel();
        ends.cancel();
        closeStamp();
        if (node != null) {
            node.close();
            node = null;
        }
        closePlacement();
    }

    /** The node as one session uses it. */
    private final class Session implements Attachment {
        @Override
        public ReplicationEngine engine() {
            return node.replicator();
        }

        @Override
        public String options() {
            return node.settings().options().toString();
        }

        @Override
        public boolean encryptsLog() {
            return node.member().log().keys().encrypts();
        }

        @Override
        public String version() {
            return Version.text();
        }

        @Override
        public void status(final MetricSink into) {
            node.status(into);
        }

        @Override
        public void resetStatus() {
            node.replicator().resetStatus();
        }

        @Override
        public void peerAnswered(final long number, final boolean admitted) {
            peers.answered(number, admitted);
        }

        @Override
        public void lost(final LostTransaction transaction) {
            node.replicator().lost(transaction);
        }

        @Override
        public void health(final ServerHealth said) {
            health.heard(said);
            node.replicator().leased(said.isLeased(), said.isDrainedByLease());
            look();
        }

        @Override
        public void notices(final ServerNotices said) {
            health.noticed(said, said.lockHolder() != 0 && gate.hasSeat((int) said.lockHolder()));
            look();
        }

        @Override
        public void suspects(final ServerSuspects said) {
            suspects.accept(said);
        }

        @Override
        public String exchangeFacts(final String own) {
            final RingView view = node.group().view();
            final Set<String> members = view == null ? Set.of()
                : view.members().stream().map(member -> member.id().toString()).collect(Collectors.toUnmodifiableSet());
            return facts.exchange(own, members, loop.nowNs(), payload -> node.group().diagnostics().broadcast(view, payload));
        }

        @Override
        public void retries(final long seqno, final String reason) {
            health.retries(seqno < 0 ? "" : "write set " + seqno + " (" + reason + ")");
        }

        @Override
        public void spoke() {
            health.spoke();
        }

        @Override
        public void detach() {
            stamps.cancel();
            peers.detach();
            node.detach();
            health.detached();
            lookForItsEnd();
        }
    }
}
