// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import static org.junit.jupiter.api.Assertions.fail;

import io.carillon.certification.log.Durability;
import io.carillon.certification.log.LogConfig;
import io.carillon.certification.log.NodeDirectory;
import io.carillon.certification.log.NodeStateFile;
import io.carillon.certification.log.WriteSetLog;
import io.carillon.group.node.GroupNode;
import io.carillon.group.ring.RingConfig;
import io.carillon.group.transport.EngineLoop;
import io.carillon.group.transport.PeerAddress;
import io.carillon.group.transport.TransportConfig;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A member of a group in this process: a real ring over loopback, a log on disk, its own thread. */
abstract class RealMember {
    /** After this the test hangs, and says where. */
    private static final long HANG_NS = 60_000_000_000L;

    final String name;
    final EngineLoop loop;
    NodeDirectory home;
    WriteSetLog log;
    GroupNode group;
    private int port;
    private NodeStateFile state;

    RealMember(final String name, final int port) {
        this.name = name;
        this.port = port;
        loop = EngineLoop.start(name);
    }

    /** On its thread: opens what is at {@code path}. */
    final void open(final Path path, final int logReach) {
        home = NodeDirectory.open(path);
        log = WriteSetLog.open(home, LogConfig.defaults(Durability.OS), loop::execute);
        state = NodeStateFile.open(home, Durability.OS, log, loop::execute);
        final RingConfig d = RingConfig.defaults(name);
        final RingConfig ring = new RingConfig(name, 1, d.keepaliveNs(), d.memberKeepaliveNs(), d.suspectNs(), d.quickSuspectNs(),
            d.joinNs(), d.installNs(), d.pauseNs(), d.entryLengthMax(), d.offeredBytesMax(), d.heldBytesMax(), d.pullBytes(),
            d.tokenPassAfter(), logReach, false);
        final TransportConfig transport = TransportConfig.defaults().withListen(new PeerAddress("127.0.0.1", port));
        group = new GroupNode(loop, ring, transport, log, state, this::cannotGoOn);
        group.stateDirectory(path);
    }

    /** It cannot go on. */
    abstract void cannotGoOn(String what);

    /** On its thread: how it is. */
    abstract String describe();

    /** On its thread: ends what it has beside group and log. */
    abstract void end();

    final <T> T on(final Callable<T> action) throws Exception {
        final CompletableFuture<T> result = new CompletableFuture<>();
        loop.execute(() -> {
            try {
                result.complete(action.call());
            } catch (final Exception | AssertionError e) {
                result.completeExceptionally(e);
            }
        });
        return result.get();
    }

    final void until(final Callable<Boolean> condition) throws Exception {
        final long startNs = System.nanoTime();
        while (!on(condition)) {
            if (System.nanoTime() - startNs > HANG_NS) {
                fail(on(() -> name + " waits: " + describe() + "\n" + String.join("\n", group.describe())));
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }

    /** Where it listens; where it did, once it is dead. A port of its own choice, which nobody can take in between. */
    final int port() throws Exception {
        if (port == 0) {
            until(() -> group.port() != 0);
            port = on(group::port);
        }
        return port;
    }

    final void isolate(final int mode) throws Exception {
        on(() -> {
            group.isolate(mode);
            return null;
        });
    }

    /** Dies without a word. */
    final void kill() throws Exception {
        on(() -> {
            port = Math.max(port, group.port());
            end();
            group.abandon();
            log.close();
            state.close();
            home.close();
            return null;
        });
        loop.close();
    }
}
