// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.cli;

import io.carillon.sidecar.process.ArbitratorConfig;
import io.carillon.sidecar.process.ArbitratorProcess;
import io.carillon.sidecar.process.SelfTestServer;
import io.carillon.sidecar.process.Sidecar;
import io.carillon.sidecar.process.SidecarArguments;
import io.carillon.sidecar.process.SidecarConfig;
import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import org.agrona.IoUtil;
import picocli.CommandLine.Command;

/**
 * {@code carillon self-test}: a sidecar that founds a group alone, with this process in the place of the server.
 * Shows that the distribution works on this machine; the build also records
 * in it which classes a start needs.
 */
@Command(name = "self-test", description = "Starts a group in a temporary directory, adds members, replicates, and leaves the group.",
    mixinStandardHelpOptions = true,
    footer = {"", "Examples:",
        "  $ carillon self-test"})
public final class SelfTestCommand implements Callable<Integer> {
    /** It takes about a second, on a busy machine ten. */
    private static final long LIMIT_S = 60;
    private static final int ROUNDS = 40;

    @Override
    public Integer call() throws Exception {
        final Path directory = Files.createTempDirectory("carillon-self-test");
        try {
            final int ended = test(directory);
            System.out.println("self-test: " + (ended == 0 ? "passed" : "the sidecar ended with status " + ended));
            return ended;
        } finally {
            IoUtil.delete(directory.toFile(), false);
        }
    }

    /**
     * Two processes, one after the other: most that start have a log already, and members to return to. What nodes do with each other is to
     * be in the training run, too: clients wait for a sidecar that is replaced.
     */
    private static int test(final Path directory) throws IOException, InterruptedException, ExecutionException {
        final SidecarConfig config = new SidecarConfig(directory.resolve("s"), directory.resolve("state"), "");
        final String address = "127.0.0.1:" + freePort();
        final CompletableFuture<Integer> first = sidecar(config);
        final String itsAddress = "127.0.0.1:" + freePort();
        final SelfTestServer former = server(config);
        final ArbitratorProcess arbitrator = new ArbitratorProcess(new ArbitratorConfig("arbitrator", "gcomm://" + address, "self-test",
            "gmcast.listen_addr=tcp://" + itsAddress, "", "", null, null, directory));
        final FutureTask<Integer> itsEnd = new FutureTask<>(arbitrator::run);
        try (former) {
            former.hello(address, "gmcast.listen_addr=tcp://" + address);
            former.found();
            background(itsEnd);
            former.members(2);
            former.certify(2);
            former.status();
            former.leave();
        }
        if (first.join() != 0) {
            return first.join();
        }
        final int status = testReturn(config, address, former, arbitrator, itsAddress);
        itsEnd.get(); // it deletes what it had in the directory
        return status;
    }

    private static int testReturn(final SidecarConfig config, final String address, final SelfTestServer former,
        final ArbitratorProcess arbitrator, final String itsAddress) throws IOException, InterruptedException, ExecutionException {
        final CompletableFuture<Integer> second = sidecar(config);
        try (SelfTestServer server = server(config)) {
            server.inherit(former);
            server.hello(address, "gmcast.listen_addr=tcp://" + address);
            server.join(itsAddress);
            server.members(2);
            server.certify(2);
            arbitrator.leave();
            server.members(1);
            testReplication(config.socket().getParent(), address, server);
            server.leave();
        }
        return second.join();
    }

    /** The optimising compiler takes whatever the training run lacks at once, in a node's first seconds under load. */
    private static void testReplication(final Path directory, final String address, final SelfTestServer server)
        throws IOException, InterruptedException, ExecutionException {
        final SidecarConfig config = new SidecarConfig(directory.resolve("p"), directory.resolve("peer"), "");
        final CompletableFuture<Integer> status = sidecar(config);
        final String peerAddress = "127.0.0.1:" + freePort();
        try (SelfTestServer peer = server(config)) {
            peer.inherit(server);
            peer.hello(peerAddress, "gmcast.listen_addr=tcp://" + peerAddress);
            // Each sidecar asks its server whether the other may connect, so both servers must be reading.
            final FutureTask<Void> admitted = new FutureTask<>(() -> {
                server.members(2);
                return null;
            });
            background(admitted);
            peer.join(address);
            admitted.get();
            for (int round = 0; round < ROUNDS; round++) {
                server.writeSeveral();
                peer.writeSeveral();
            }
            peer.leave();
        }
        server.members(1);
        if (status.join() != 0) {
            throw new IOException("the second sidecar ended with status " + status.join());
        }
    }

    private static CompletableFuture<Integer> sidecar(final SidecarConfig config) throws IOException {
        final Sidecar sidecar = new Sidecar(config,
            SidecarArguments.endingWith(ProcessHandle.current().parent().map(ProcessHandle::pid).orElse(null)));
        final CompletableFuture<Integer> status = new CompletableFuture<>();
        sidecar.open();
        background(() -> status.complete(sidecar.await()));
        return status;
    }

    private static SelfTestServer server(final SidecarConfig config) throws IOException {
        final SelfTestServer server = new SelfTestServer(config.socket(), line -> System.out.println("self-test: " + line));
        server.endAfter(LIMIT_S);
        return server;
    }

    private static void background(final Runnable work) {
        final Thread thread = new Thread(work, "carillon-self-test");
        thread.setDaemon(true);
        thread.start();
    }

    private static int freePort() throws IOException {
        try (ServerSocket probe = new ServerSocket(0)) {
            return probe.getLocalPort();
        }
    }
}
