// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.carillon.wsrep.Gtid;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A joiner gets its copy whoever else connects, and a donor knows whether it did. The time limit only ends a test that hangs. */
@Timeout(value = 1, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SnapshotTransferTest {
    private static final String HOST = "127.0.0.1";
    private static final Gtid POSITION = new Gtid(new UUID(1, 2), 3);

    @TempDir
    private Path directory;
    private Side joiner;
    private Side donor;

    /** One node, without its engine. */
    private static final class Side implements AutoCloseable {
        final StoreData data;
        final Applier applier;
        final SnapshotTransfer transfer;

        Side(final Path directory) {
            data = new StoreData(directory.resolve("data"));
            applier = new Applier("n", data, () -> { }, failure -> { });
            transfer = new SnapshotTransfer(data, applier, directory, HOST, this::execute);
        }

        /** In place of the engine's thread. */
        private synchronized void execute(final Runnable task) {
            task.run();
        }

        @Override
        public void close() {
            applier.close();
            transfer.close();
            data.close();
        }
    }

    @AfterEach
    void close() {
        if (joiner != null) {
            joiner.close();
        }
        if (donor != null) {
            donor.close();
        }
    }

    @Test
    @Tag("full")
    void brokenConnectionsCostNothingElse() throws IOException {
        joiner = new Side(directory.resolve("joiner"));
        donor = new Side(directory.resolve("donor"));
        donor.applier.add(POSITION, null, null);
        final CompletableFuture<byte[]> request = new CompletableFuture<>();
        final CompletableFuture<Gtid> arrived = new CompletableFuture<>();
        joiner.transfer.await(request::complete, arrived::complete);
        final String[] fields = fields(request.join());
        try (Socket reset = connect(fields)) {
            reset.setSoLinger(true, 0);
        }
        try (Socket stranger = connect(fields)) {
            stranger.getOutputStream().write(new byte[100]);
        }
        try (Socket dying = connect(fields)) {
            final DataOutputStream out = new DataOutputStream(dying.getOutputStream());
            out.write(HexFormat.of().parseHex(fields[2]));
            out.writeUTF("CURRENT");
            out.writeLong(1000);
            out.write(new byte[10]);
        }
        try (Socket silent = connect(fields)) {
            assertEquals(0, give(request.join()));
            assertFalse(silent.isClosed());
        }
        assertEquals(POSITION, arrived.join());
        assertEquals(POSITION, joiner.data.position());
    }

    @Test
    void theDonorKnowsWhatDidNotArrive() throws IOException {
        donor = new Side(directory.resolve("donor"));
        try (ServerSocket listener = new ServerSocket(0)) {
            final CompletableFuture<Integer> code = new CompletableFuture<>();
            donor.transfer.send(request(listener.getLocalPort()), (position, outcome) -> code.complete(outcome));
            try (Socket accepted = listener.accept()) {
                accepted.setSoLinger(true, 0);
                accepted.getInputStream().readNBytes(16);
            }
            assertEquals(-1, code.join());
        }
    }

    @Test
    void aRequestThatMakesNoSenseIsAnswered() {
        donor = new Side(directory.resolve("donor"));
        assertEquals(-1, give("nonsense".getBytes(StandardCharsets.UTF_8)));
        assertEquals(-1, give((HOST + " port word").getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void nobodyListensAnyMoreAfterClosing() {
        joiner = new Side(directory.resolve("joiner"));
        final CompletableFuture<byte[]> request = new CompletableFuture<>();
        joiner.transfer.await(request::complete, arrived -> { });
        final String[] fields = fields(request.join());
        joiner.close();
        assertThrows(ConnectException.class, () -> connect(fields).close());
    }

    @Test
    void aNewRequestTakesThePlaceOfTheLast() {
        joiner = new Side(directory.resolve("joiner"));
        donor = new Side(directory.resolve("donor"));
        final CompletableFuture<byte[]> first = new CompletableFuture<>();
        final CompletableFuture<byte[]> second = new CompletableFuture<>();
        final CompletableFuture<Gtid> arrived = new CompletableFuture<>();
        joiner.transfer.await(first::complete, position -> arrived.completeExceptionally(new AssertionError("of the first request")));
        first.join();
        joiner.transfer.await(second::complete, arrived::complete);
        assertEquals(0, give(second.join()));
        assertEquals(Gtid.UNDEFINED, arrived.join());
    }

    private int give(final byte[] request) {
        final CompletableFuture<Integer> code = new CompletableFuture<>();
        donor.transfer.send(request, (position, outcome) -> code.complete(outcome));
        return code.join();
    }

    private static byte[] request(final int port) {
        return (HOST + " " + port + " " + "00".repeat(16)).getBytes(StandardCharsets.UTF_8);
    }

    private static String[] fields(final byte[] request) {
        return new String(request, StandardCharsets.UTF_8).split(" ");
    }

    private static Socket connect(final String[] fields) throws IOException {
        return new Socket(fields[0], Integer.parseInt(fields[1]));
    }
}
