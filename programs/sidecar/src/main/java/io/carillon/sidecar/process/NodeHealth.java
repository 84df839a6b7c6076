// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import io.carillon.mysql.ipc.ServerHealth;
import io.carillon.mysql.ipc.ServerNotices;
import io.carillon.mysql.ipc.Stall;
import io.carillon.replicator.ClusterRoom;
import io.carillon.sidecar.admin.HealthChecks;
import io.carillon.sidecar.admin.NodeNotices;
import io.carillon.sidecar.admin.ServerCondition;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.options.ProviderOptions;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether clients may be sent to this node's server. The engine's thread finds out and publishes it, ten times a second and with each word
 * of the server; who asks reads what was published, so that neither the engine nor the server has work with him.
 *
 * <p><b>Threading:</b> {@link #trouble}, {@link #checks} and {@link #notices} from any thread, everything else on the engine's.
 */
final class NodeHealth {
    private static final Logger LOG = LoggerFactory.getLogger(NodeHealth.class);
    /** How often {@link #look} is to be called. */
    static final long LOOK_NS = 100_000_000L;
    /** A server says how it is every 250 ms. Long against a pause of an overloaded machine, as a false alarm moves all writers. */
    static final long SILENCE_NS = 2_000_000_000L;
    /** A provider that has said nothing until then has no thread for it, so only the node's state counts. */
    static final long FIRST_WORD_NS = 1_000_000_000L;
    static final String WHEN_DONOR = "carillon.available_when_donor";
    static final String WHEN_READ_ONLY = "carillon.available_when_readonly";

    private static final String NOT_CONNECTED = "The server is not connected to its sidecar.";
    private static final String SERVER_HANGS = "The server does not answer.";
    static final String UNREPLICATED = "The server replicates no writes (wsrep_on).";
    private static final String HANGS = "The sidecar hangs.";
    private static final String STALLED = "The server is stalled: it has write sets, and commits none. carillon status says why.";

    private record Finding(HealthChecks checks, long atNs) {
    }

    private final LongSupplier clock;
    private final BackupLock lock = new BackupLock();
    private Runnable changed = () -> { };
    private volatile Finding finding;
    private volatile NodeNotices notices = NodeNotices.NONE;
    private boolean isConnected;
    /** A server that hangs loses its session, and still needs a restart. */
    private boolean hangs;
    private long heardNs;
    /** Since the server's last word. Unlike time they do not pass where this process stands still, too. */
    private int silentLooks;
    /** Null: has said nothing since it connected. */
    private ServerHealth server;

    NodeHealth(final LongSupplier clock) {
        this.clock = clock;
        detached();
    }

    /** Sets who is told that {@link #trouble} has changed. */
    void onChange(final Runnable listener) {
        changed = listener;
    }

    /** A server connects. */
    void attached() {
        isConnected = true;
        hangs = false;
        server = null;
        silentLooks = 0;
        heardNs = clock.getAsLong();
    }

    /** It is gone. */
    void detached() {
        isConnected = false;
        noticed(ServerNotices.NONE, false);
        retries("");
        publish(hangs ? new HealthChecks(SERVER_HANGS, SERVER_HANGS, SERVER_HANGS, SERVER_HANGS, ServerCondition.HUNG)
            : new HealthChecks(NOT_CONNECTED, null, NOT_CONNECTED, NOT_CONNECTED, ServerCondition.ABSENT));
    }

    /** The process of the server that is gone has exited. */
    void exited() {
        hangs = false;
    }

    /** The server says how it is. */
    void heard(final ServerHealth health) {
        if (server == null && !health.hidden().isEmpty()) {
            LOG.warn("The health check for load balancers does not see {} of this server: clients are sent to it regardless of"
                + " these variables", String.join(", ", health.hidden()));
        }
        server = health;
        heardNs = clock.getAsLong();
        silentLooks = 0;
    }

    /** {@code isLockOfEndpoint} tells whether the holder of the lock is a client of an endpoint. */
    void noticed(final ServerNotices said, final boolean isLockOfEndpoint) {
        lock.heard(said.lock(), said.lockHolder(), isLockOfEndpoint, clock.getAsLong());
        notices = new NodeNotices(lock.lasting(), said.lockHolder(), said.replica(), said.interruptedAlter(), said.protectionsOff(),
            said.stall(), notices.shortage(), notices.retried());
    }

    void shortage(final ClusterRoom.Shortage shortage) {
        notices = notices.with(shortage, notices.retried());
    }

    /** See {@link NodeNotices#retried}. */
    void retries(final String writeSet) {
        notices = notices.with(notices.shortage(), writeSet);
    }

    /** If no node takes writes, all stay in service: clients still read, and somebody must be able to drop a table. */
    private String whyOthersServeBetter() {
        return !notices.retried().isEmpty() ? "The server cannot apply " + notices.retried() + ", and tries again."
            : notices.shortage() == ClusterRoom.Shortage.OF_NODE ? "Its disk is almost full, so it refuses writes." : null;
    }

    NodeNotices notices() {
        return notices;
    }

    BackupLock lock() {
        return lock;
    }

    /** The server says anything. One that fills its socket with write sets leaves no room to say how it is. */
    void spoke() {
        silentLooks = 0;
    }

    /** How long a server has stood still that is connected, and did say how it is. */
    long standstillNs() {
        return !isConnected || server == null || silentLooks * LOOK_NS < SILENCE_NS ? 0 : silentLooks * LOOK_NS;
    }

    boolean isStalled() {
        return notices.stall().failsHealthChecks();
    }

    /** Tells whether the server has last said that it has {@code read_only} set. */
    boolean isReadOnly() {
        return server != null && server.isReadOnly();
    }

    /** Tells whether {@code carillon alter} holds a lease on the server. */
    boolean isLeased() {
        return server != null && server.isLeased();
    }

    /** Tells whether endpoints must keep their clients away from the server, while its node is {@code state}. */
    boolean isUnusable(final NodeState state) {
        return rejectsQueries(state) || !notices.retried().isEmpty() || server != null && server.accepts() && !server.replicates();
    }

    /** Tells whether the server answers all statements with an error while its node is {@code state}. */
    private boolean rejectsQueries(final NodeState state) {
        return server != null && (server.rejectsQueries() || state == NodeState.DONOR && server.rejectsQueriesAsDonor());
    }

    /** Publishes how the node is now. */
    void look(final NodeStanding node, final ProviderOptions options) {
        if (!isConnected) {
            detached();
            return;
        }
        silentLooks++;
        final ServerHealth said = server == null ? ServerHealth.UNKNOWN : server;
        final String silence = silence();
        hangs = SERVER_HANGS.equals(silence);
        final String standstill = silence == null && isStalled() ? STALLED : silence;
        final boolean needsRestart = hangs || notices.stall().kind() == Stall.Kind.HANGS;
        final String unready = standstill != null ? standstill : node.whyUnready(said, options.bool(WHEN_READ_ONLY));
        publish(new HealthChecks(standstill != null ? standstill : trouble(node, said, options),
            needsRestart ? standstill : node.whyStopped(said), unready, unready != null ? unready : node.whyNotWriter(),
            hangs ? ServerCondition.HUNG : silence != null ? ServerCondition.STARTING : condition(said, node.state())));
    }

    private ServerCondition condition(final ServerHealth said, final NodeState state) {
        if (!said.accepts()) {
            return ServerCondition.STARTING;
        }
        if (!said.replicates()) {
            return ServerCondition.UNREPLICATED;
        }
        if (said.isOffline()) {
            return ServerCondition.OFFLINE;
        }
        return rejectsQueries(state) ? ServerCondition.REJECTING : said.isReadOnly() ? ServerCondition.READ_ONLY : ServerCondition.RUNNING;
    }

    private void publish(final HealthChecks checks) {
        final Finding before = finding;
        finding = new Finding(checks, clock.getAsLong());
        if (before != null && !Objects.equals(before.checks.balancer(), checks.balancer())) {
            changed.run();
        }
    }

    private String silence() {
        final long silentNs = clock.getAsLong() - heardNs;
        if (server == null) {
            return silentNs < FIRST_WORD_NS ? "The server has not reported its health yet." : null;
        }
        return silentNs < SILENCE_NS ? null : SERVER_HANGS;
    }

    private String trouble(final NodeStanding node, final ServerHealth server, final ProviderOptions options) {
        final NodeState state = node.state();
        if (!server.accepts()) {
            return "The server starts or stops.";
        }
        if (!server.replicates()) {
            return UNREPLICATED;
        }
        if (!node.isActive()) {
            return "It is not in the primary component.";
        }
        if (!node.obstacle().isEmpty()) {
            return "It waits for an operator to choose between two clusters.";
        }
        if (state == NodeState.DONOR && !options.bool(WHEN_DONOR)) {
            return "It is a donor, or desynced.";
        }
        if (state == NodeState.DONOR && server.rejectsQueriesAsDonor()) {
            return "It rejects queries while it is a donor (wsrep_sst_donor_rejects_queries).";
        }
        if (state != NodeState.SYNCED && state != NodeState.DONOR) {
            return "Its state is " + state.comment() + ".";
        }
        if (!server.isReady()) {
            return "The server is not ready (wsrep_ready).";
        }
        if (server.isOffline()) {
            return "The server admits only administrators (offline_mode).";
        }
        if (server.rejectsQueries()) {
            return "The server rejects queries (wsrep_reject_queries).";
        }
        if (whyOthersServeBetter() != null) {
            return whyOthersServeBetter();
        }
        // MariaDB desyncs itself for most locks, and MySQL for none.
        if (lock.yieldsWriter() && !options.bool(WHEN_DONOR)) {
            return "The server is locked, as for a backup.";
        }
        return options.bool(WHEN_READ_ONLY) ? null : node.whyNoWrites(server);
    }

    /** Why the server takes no clients, in a sentence; null: it takes them. */
    String trouble() {
        return checks().balancer();
    }

    HealthChecks checks() {
        final Finding latest = finding;
        return clock.getAsLong() - latest.atNs < SILENCE_NS ? latest.checks
            : new HealthChecks(HANGS, HANGS, HANGS, HANGS, latest.checks.server());
    }
}
