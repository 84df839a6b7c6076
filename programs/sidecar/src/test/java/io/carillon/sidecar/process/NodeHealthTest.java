// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.mysql.ipc.ServerHealth;
import io.carillon.mysql.ipc.ServerNotices;
import io.carillon.mysql.ipc.Stall;
import io.carillon.sidecar.admin.HealthChecks;
import io.carillon.sidecar.admin.ServerCondition;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.options.OptionException;
import io.carillon.wsrep.options.ProviderOptions;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which servers a load balancer may send clients to. */
final class NodeHealthTest {
    private static final int ALL = 31;
    private static final int SERVES = 3;
    private static final int READ_ONLY = 4;
    private static final int REJECTS = 8;
    private static final int DONOR_REJECTS = 16;
    private static final int REPLICATES = 256;
    private static final String DESYNCED = "It is a donor, or desynced.";

    private final ProviderOptions options = new ProviderOptions();
    private long nowNs = -5_000_000_000L; // System.nanoTime may be anything
    private final NodeHealth health = new NodeHealth(() -> nowNs);

    @BeforeEach
    void connect() {
        assertEquals("The server is not connected to its sidecar.", health.trouble());
        health.attached();
        hear(SERVES);
    }

    private void hear(final int set) {
        health.heard(new ServerHealth(ALL, set));
    }

    private String troubleAs(final NodeState state) {
        health.look(standing(true, state), options);
        return health.trouble();
    }

    private static NodeStanding standing(final boolean isPrimary, final NodeState state) {
        final ClusterMember self = new ClusterMember("a", new UUID(0, 1), "n1", "", 0, 1, state, state.comment(), true, "", false);
        return new NodeStanding(isPrimary, state, new ClusterView(new UUID(0, 2), 1, isPrimary, List.of(self), "a"), false,
            isPrimary ? List.of() : List.of("n2", "n3"), "", "", false, false);
    }

    private String troubleOf(final int set) {
        hear(set);
        return troubleAs(NodeState.SYNCED);
    }

    private void set(final String text) throws OptionException {
        options.change(text);
    }

    @Test
    void takesClientsWhereItIsSyncedOnly() {
        assertNull(troubleAs(NodeState.SYNCED));
        assertEquals("Its state is Joined.", troubleAs(NodeState.JOINED));
        assertEquals("Its state is Joining: receiving State Transfer.", troubleAs(NodeState.JOINER));
        assertEquals(DESYNCED, troubleAs(NodeState.DONOR));
        health.look(standing(false, NodeState.SYNCED), options);
        assertEquals("It is not in the primary component.", health.trouble());
    }

    @Test
    void takesClientsWhereItsServerDoesOnly() {
        assertEquals("The server starts or stops.", troubleOf(0));
        assertEquals("The server is not ready (wsrep_ready).", troubleOf(1));
        assertEquals("The server rejects queries (wsrep_reject_queries).", troubleOf(SERVES | REJECTS));
        assertEquals("The server is read-only.", troubleOf(SERVES | READ_ONLY));
        assertNull(troubleOf(SERVES | DONOR_REJECTS), "it is no donor");
    }

    @Test
    void operatorsMayAllowDonorsAndServersThatAreReadOnly() throws OptionException {
        set("carillon.available_when_donor=yes");
        assertNull(troubleAs(NodeState.DONOR));
        hear(SERVES | DONOR_REJECTS);
        assertEquals("It rejects queries while it is a donor (wsrep_sst_donor_rejects_queries).", troubleAs(NodeState.DONOR));
        set("carillon.available_when_readonly=yes; carillon.available_when_donor=no");
        assertNull(troubleOf(SERVES | READ_ONLY));
        assertEquals(DESYNCED, troubleAs(NodeState.DONOR));
        assertEquals("The server rejects queries (wsrep_reject_queries).", troubleOf(SERVES | READ_ONLY | REJECTS));
    }

    @Test
    void aSilentServerTakesNoClients() {
        nowNs += NodeHealth.SILENCE_NS - 1;
        assertNull(troubleAs(NodeState.SYNCED));
        nowNs++;
        assertEquals("The server does not answer.", troubleAs(NodeState.SYNCED));
        assertNull(troubleOf(SERVES));
    }

    @Test
    void aHungServerNeedsARestartAlsoAfterItHasLostItsSession() {
        nowNs += NodeHealth.SILENCE_NS;
        troubleAs(NodeState.SYNCED);
        health.detached();
        assertEquals("The server does not answer.", health.checks().live());
        health.exited();
        assertEquals("The server is not connected to its sidecar.", troubleAs(NodeState.SYNCED));
        assertNull(health.checks().live());
    }

    @Test
    void aServerThatReplicatesNothingTakesNoClients() {
        health.heard(new ServerHealth(ALL | REPLICATES, SERVES));
        assertEquals(NodeHealth.UNREPLICATED, troubleAs(NodeState.SYNCED));
        assertTrue(health.isUnusable(NodeState.SYNCED));
        health.heard(new ServerHealth(ALL | REPLICATES, SERVES | REPLICATES));
        assertNull(troubleAs(NodeState.SYNCED));
    }

    @Test
    void anEngineThatHangsIsNoticedByWhoAsks() {
        assertNull(troubleAs(NodeState.SYNCED));
        nowNs += NodeHealth.SILENCE_NS;
        assertEquals("The sidecar hangs.", health.trouble());
    }

    @Test
    void ofAnOlderProviderTheNodeIsKnownOnly() {
        health.attached();
        assertEquals("The server has not reported its health yet.", troubleAs(NodeState.SYNCED));
        nowNs += NodeHealth.FIRST_WORD_NS;
        assertNull(troubleAs(NodeState.SYNCED));
        nowNs += 10 * NodeHealth.SILENCE_NS;
        assertNull(troubleAs(NodeState.SYNCED));
        assertEquals(DESYNCED, troubleAs(NodeState.DONOR));
        health.detached();
        assertEquals("The server is not connected to its sidecar.", troubleAs(NodeState.SYNCED));
    }

    /** A pause of the sidecar itself is nobody's standstill, however long it was. */
    @Test
    void standstillIsCountedInLooks() {
        nowNs += 60_000_000_000L;
        health.look(standing(true, NodeState.SYNCED), options);
        assertEquals(0, health.standstillNs());
        for (int i = 1; i < 50; i++) {
            health.look(standing(true, NodeState.SYNCED), options);
        }
        assertEquals(5_000_000_000L, health.standstillNs());
        hear(SERVES);
        assertEquals(0, health.standstillNs());
        for (int i = 0; i < 50; i++) {
            health.look(standing(true, NodeState.SYNCED), options);
        }
        health.detached();
        assertEquals(0, health.standstillNs(), "it was dealt with");
    }

    @Test
    void aProviderThatNeverSaysHowItIsDoesNotStandStill() {
        health.attached();
        for (int i = 0; i < 100; i++) {
            health.look(standing(true, NodeState.SYNCED), options);
        }
        assertEquals(0, health.standstillNs());
    }

    @Test
    void aServerThatSendsOnlyWriteSetsDoesNotStandStill() {
        for (int look = 0; look < NodeHealth.SILENCE_NS / NodeHealth.LOOK_NS; look++) {
            troubleAs(NodeState.SYNCED);
        }
        assertEquals(NodeHealth.SILENCE_NS, health.standstillNs());
        health.spoke();
        assertEquals(0, health.standstillNs());
    }

    @Test
    void readinessNamesTheTrueReasonOfAServerThatHasNotStarted() {
        hear(0);
        health.look(standing(true, NodeState.JOINER), options);
        assertEquals(new HealthChecks("The server starts or stops.", null, "The node receives a snapshot.", "The node receives a snapshot.",
            ServerCondition.STARTING), health.checks());
        health.look(standing(false, NodeState.UNDEFINED), options);
        assertEquals("The node has no majority, and waits for the voting members n2, n3.", health.checks().ready());
        assertNull(health.checks().live());
    }

    @Test
    void aDonorStaysReadyAndTheWriter() {
        assertEquals(DESYNCED, troubleAs(NodeState.DONOR));
        assertEquals(new HealthChecks(DESYNCED, null, null, null, ServerCondition.RUNNING), health.checks());
    }

    private HealthChecks checksIn(final Stall.Kind kind) {
        final Stall stall = new Stall(kind, 12, 0, "Write set 5 is next.");
        health.noticed(new ServerNotices("", Map.of(), ServerNotices.Replica.NONE, ServerNotices.Lock.NONE, 0, stall), false);
        troubleAs(NodeState.SYNCED);
        return health.checks();
    }

    @Test
    void stalledServerGetsNoClientsAndOneThatWorksDoes() {
        final String stalled = "The server is stalled: it has write sets, and commits none. carillon status says why.";
        assertEquals(new HealthChecks(stalled, null, stalled, stalled, ServerCondition.RUNNING), checksIn(Stall.Kind.WAITS));
        assertEquals(new HealthChecks(stalled, stalled, stalled, stalled, ServerCondition.RUNNING), checksIn(Stall.Kind.HANGS));
        for (final Stall.Kind kind : List.of(Stall.Kind.WORKS, Stall.Kind.BACKUP, Stall.Kind.NONE)) {
            assertEquals(new HealthChecks(null, null, null, null, ServerCondition.RUNNING), checksIn(kind));
        }
    }

    @Test
    void livenessFailsOnlyIfARestartWouldHelp() {
        nowNs += NodeHealth.SILENCE_NS;
        troubleAs(NodeState.SYNCED);
        assertEquals("The server does not answer.", health.checks().live());
        hear(SERVES);
        health.look(new NodeStanding(false, NodeState.UNDEFINED, ClusterView.NONE, false, List.of(), "it has lost a vote", "", false,
            false), options);
        assertEquals("The node has left the cluster: it has lost a vote.", health.checks().live());
        final int hasLeft = 512;
        health.heard(new ServerHealth(ALL | hasLeft, SERVES | hasLeft));
        troubleAs(NodeState.UNDEFINED);
        assertEquals("The node has left the cluster: the server's log says why.", health.checks().live());
        health.detached();
        assertNull(health.checks().live());
        nowNs += NodeHealth.SILENCE_NS;
        assertEquals("The sidecar hangs.", health.checks().live());
    }
}
