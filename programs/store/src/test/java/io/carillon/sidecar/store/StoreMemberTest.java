// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.carillon.replicator.members.MemberState;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.ReplicationEngine;
import io.carillon.wsrep.WsrepStatus;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** What the engine answers, and who hears of it. */
class StoreMemberTest {
    @Test
    void aRefusedResultOfACopyIsLogged(@TempDir final Path directory) {
        final CompletableFuture<Long> told = new CompletableFuture<>();
        final ReplicationEngine engine = (ReplicationEngine)Proxy.newProxyInstance(getClass().getClassLoader(),
            new Class<?>[] {ReplicationEngine.class}, (proxy, method, arguments) -> {
                assertEquals("snapshotSent", method.getName());
                told.complete((Long)arguments[0]);
                return null;
            });
        final ListAppender<ILoggingEvent> log = new ListAppender<>();
        final Logger logger = (Logger)LoggerFactory.getLogger(StoreMember.class);
        log.start();
        logger.addAppender(log);
        try (StoreData data = new StoreData(directory.resolve("data"));
            Applier applier = new Applier("n", data, () -> { }, failure -> { });
            SnapshotTransfer transfer = new SnapshotTransfer(data, applier, directory, "127.0.0.1", Runnable::run)) {
            final StoreMember member = new StoreMember(applier, transfer, why -> { });
            member.engine(engine);
            member.onDonate(Gtid.UNDEFINED, new byte[0], false);
            member.onResult(told.join(), WsrepStatus.CONN_FAIL, 0, "this node gives no snapshot");
        } finally {
            logger.detachAppender(log);
        }
        assertEquals(List.of("State transfer: this node gives no snapshot"),
            log.list.stream().filter(event -> event.getLevel() == Level.WARN).map(ILoggingEvent::getFormattedMessage).toList());
    }

    @Test
    void aJoinedNodeIsSyncedOnlyAtTheEndOfADonation(@TempDir final Path directory) {
        try (StoreData data = new StoreData(directory.resolve("data"));
            Applier applier = new Applier("n", data, () -> { }, failure -> { });
            SnapshotTransfer transfer = new SnapshotTransfer(data, applier, directory, "127.0.0.1", Runnable::run)) {
            final StoreMember member = new StoreMember(applier, transfer, why -> { });
            assertFalse(isSyncedAfter(member, NodeState.JOINER, NodeState.JOINED), "a joiner");
            assertTrue(isSyncedAfter(member, NodeState.SYNCED, NodeState.DONOR, NodeState.JOINED), "a donor");
            assertFalse(isSyncedAfter(member, NodeState.DONOR, NodeState.UNDEFINED, NodeState.JOINED), "a donor that was cut off");
            assertTrue(isSyncedAfter(member, NodeState.SYNCED));
            member.onState(NodeState.JOINED, MemberState.comment(NodeState.JOINED, true));
            assertFalse(member.isSynced(), "a node that is too far behind");
            member.end("the node was closed");
            assertFalse(isSyncedAfter(member, NodeState.SYNCED), "a node that was closed");
        }
    }

    private static boolean isSyncedAfter(final StoreMember member, final NodeState... states) {
        for (final NodeState state : states) {
            member.onState(state, state.comment());
        }
        return member.isSynced();
    }
}
