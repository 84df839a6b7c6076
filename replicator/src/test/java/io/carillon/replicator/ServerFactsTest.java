// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.group.RingMember;
import io.carillon.replicator.members.MemberInfo;
import io.carillon.replicator.members.ServerFacts;
import io.carillon.wsrep.ClusterMember;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What all servers of a group must have alike. */
class ServerFactsTest {
    private final ToyCluster cluster = new ToyCluster();

    private ToyServer enters(final String name, final String url, final ServerFacts facts) {
        final ToyServer server = cluster.server(name).attach(null);
        if (facts != null) {
            server.replicator.describe(facts.protocol(), facts.gtidDomain(), facts.isSure());
        }
        server.connect(url);
        cluster.settle();
        return server;
    }

    private static ServerFacts said(final ToyServer server) {
        return MemberInfo.of(new RingMember(server.group.id, server.name, 1, server.group.info)).server();
    }

    /** With wsrep_gtid_mode the same write set would have another GTID on each server whose settings differ. */
    @Test
    void whoEntersHasTheGroupsGtidDomain() {
        final ToyServer a = enters("a", "gcomm://", new ServerFacts(4, 100, false));
        assertEquals(new ServerFacts(4, 100, true), said(a));
        final ToyServer b = enters("b", "gcomm://a", new ServerFacts(4, 200, false));
        assertEquals(new ServerFacts(4, 100, true), said(b));
        final ToyServer c = enters("c", "gcomm://a", new ServerFacts(4, 0, false));
        assertEquals(new ServerFacts(4, 100, true), said(c));
        assertEquals(new ServerFacts(4, 100, true), said(a));
    }

    /** What a server had before counts more than what another one's settings say, whoever was first. */
    @Test
    void theDomainOfTheDataCountsMoreThanThatOfTheSettings() {
        enters("a", "gcomm://", null);
        final ToyServer b = enters("b", "gcomm://a", new ServerFacts(4, 300, true));
        assertEquals(new ServerFacts(4, 300, true), said(b));
        assertEquals(new ServerFacts(4, 300, true), said(enters("c", "gcomm://a", new ServerFacts(4, 200, false))));
    }

    @Test
    void allMembersKnowWhatEachServerIs() {
        final ToyServer a = enters("a", "gcomm://", null);
        a.replicator.describeProduct("MySQL 8.0.33\u001b[2J" + "x".repeat(100));
        final ToyServer b = enters("b", "gcomm://a", null);
        b.replicator.onPassEnd();
        assertEquals(List.of("", "MySQL 8.0.33?[2J" + "x".repeat(48)),
            b.replicator.view().members().stream().map(ClusterMember::product).sorted().toList());
    }

    @Test
    void aViewHasTheOldestVersionThatAServerKnows() {
        final ToyServer a = enters("a", "gcomm://", new ServerFacts(6, 0, false));
        assertEquals(6, a.view.protocol());
        enters("b", "gcomm://a", new ServerFacts(5, 0, false));
        assertEquals(5, a.view.protocol());
        final ToyServer c = enters("c", "gcomm://a", null); // of a version that does not say it
        assertEquals(4, a.view.protocol());
        c.replicator.disconnect(++c.call);
        cluster.settle();
        assertEquals(5, a.view.protocol());
    }
}
