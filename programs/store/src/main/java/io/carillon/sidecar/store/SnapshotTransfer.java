// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

import io.carillon.wsrep.Gtid;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies of the data from node to node. The joiner listens, and says in its request where and with which word the donor is
 * to begin; nobody else knows that. When it has the whole copy it closes the connection, else it resets it.
 *
 * <p><b>Threading:</b> the engine's thread; {@link #close} any other. Copies travel one at a time on a thread of their own, a virtual
 * one, since an interrupt ends whatever that waits for.
 */
final class SnapshotTransfer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotTransfer.class);
    private static final int PATIENCE_MS = 60_000;
    /**
     * How long a joiner may need to bring the last of a copy to its disk. If the donor gave up before, the group would ask another one,
     * and refuse this copy as that of a former donor.
     */
    private static final int DISK_PATIENCE_MS = 600_000;
    /** A donor says the word at once; whoever does not keeps it waiting. */
    private static final int WORD_PATIENCE_MS = 5_000;
    private static final int WORD_LENGTH = 16;
    private static final String SENT = "sent";
    private static final String RECEIVED = "received";

    private final StoreData data;
    private final Applier applier;
    private final Path directory;
    private final String host;
    private final Executor engine;
    private final ExecutorService copying = Executors.newSingleThreadExecutor(Thread.ofVirtual().name("carillon-store-copy").factory());
    private Future<?> reception = CompletableFuture.completedFuture(null);
    /** What becomes of receptions before this one is of no interest any more. */
    private long receptionNumber;

    /** {@code directory} is where copies are made; {@code host} by which others reach this node. */
    SnapshotTransfer(final StoreData data, final Applier applier, final Path directory, final String host, final Executor engine) {
        this.data = data;
        this.applier = applier;
        this.directory = directory;
        this.host = host;
        this.engine = engine;
    }

    /** Of a process that was killed. */
    static void removeLeftovers(final Path directory) {
        try {
            StoreFiles.delete(directory.resolve(SENT));
            StoreFiles.delete(directory.resolve(RECEIVED));
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot clean up " + directory + ": " + e.getMessage(), e);
        }
    }

    /**
     * Waits until a copy has come whole, or until {@link #giveUp}, and takes it. {@code asked} gets the request, which serves one donor
     * after the other; {@code arrived} the position, undefined if this node can receive nothing.
     */
    void await(final Consumer<byte[]> asked, final Consumer<Gtid> arrived) {
        giveUp();
        final long number = receptionNumber;
        final byte[] word = new byte[WORD_LENGTH];
        new SecureRandom().nextBytes(word);
        reception = copying.submit(() -> {
            try (ServerSocket listener = new ServerSocket(0, 0, InetAddress.getByName(host))) {
                final String request = host + " " + listener.getLocalPort() + " " + HexFormat.of().formatHex(word);
                tell(number, () -> asked.accept(request.getBytes(StandardCharsets.UTF_8)));
                final Path copy = receive(listener, word);
                // By the thread that changes the data: something of before may still be on its way there.
                applier.run(() -> {
                    data.replace(copy);
                    final Gtid position = data.position();
                    applier.reached(position);
                    tell(number, () -> arrived.accept(position));
                });
            } catch (final Throwable e) {
                tell(number, () -> {
                    LOG.error("State transfer to this node failed: {}", e.toString());
                    arrived.accept(Gtid.UNDEFINED);
                });
            }
        });
    }

    private void tell(final long number, final Runnable news) {
        engine.execute(() -> {
            if (number == receptionNumber) {
                news.run();
            }
        });
    }

    /** Nobody waits for a copy any more. */
    void giveUp() {
        receptionNumber++;
        reception.cancel(true);
    }

    /** A connection that breaks ends nothing else: the group notices what became of its donor, and asks another one. */
    private Path receive(final ServerSocket listener, final byte[] word) throws IOException {
        final Path copy = directory.resolve(RECEIVED);
        while (true) {
            final Socket donor = listener.accept();
            try (donor; DataInputStream in = new DataInputStream(new BufferedInputStream(donor.getInputStream()))) {
                donor.setSoLinger(true, 0); // until all is here, closing it is a reset
                donor.setSoTimeout(WORD_PATIENCE_MS);
                if (!MessageDigest.isEqual(in.readNBytes(WORD_LENGTH), word)) {
                    throw new IOException("it did not send the secret of the request");
                }
                donor.setSoTimeout(PATIENCE_MS);
                StoreFiles.receive(in, copy);
                donor.setSoLinger(false, 0);
                return copy;
            } catch (final IOException | RuntimeException e) {
                LOG.warn("No complete copy of the data came from {}: {}", donor.getInetAddress(), e.toString());
                StoreFiles.delete(copy);
            }
        }
    }

    /** Gives a copy to whoever sent {@code request}; {@code sent} gets its position and 0, or a negative code. */
    void send(final byte[] request, final BiConsumer<Gtid, Integer> sent) {
        applier.run(() -> {
            final Gtid position = applier.position();
            data.keep(position); // also of what changed nothing: the joiner must be where it was told to be
            final Path copy = directory.resolve(SENT);
            final int made = attempt(() -> {
                StoreFiles.delete(copy);
                data.copyTo(copy);
            });
            copying.execute(() -> {
                final int code = made < 0 ? made : attempt(() -> send(new String(request, StandardCharsets.UTF_8).split(" "), copy));
                engine.execute(() -> sent.accept(position, code));
            });
        });
    }

    /** 0, or -1 if that failed. */
    private static int attempt(final Part part) {
        try {
            part.run();
            return 0;
        } catch (final Throwable e) {
            LOG.warn("A copy of the data could not be sent: {}", e.toString());
            return -1;
        }
    }

    private static void send(final String[] request, final Path copy) throws IOException {
        try (Socket joiner = new Socket()) {
            joiner.connect(new InetSocketAddress(request[0], Integer.parseInt(request[1])), PATIENCE_MS);
            joiner.setSoTimeout(DISK_PATIENCE_MS);
            final DataOutputStream out = new DataOutputStream(new BufferedOutputStream(joiner.getOutputStream()));
            out.write(HexFormat.of().parseHex(request[2]));
            StoreFiles.send(copy, out);
            joiner.getInputStream().transferTo(OutputStream.nullOutputStream()); // it has all when it closes, and throws at a reset
        } finally {
            StoreFiles.delete(copy);
        }
    }

    /** Ends what is under way, and returns when that touches no file any more. */
    @Override
    public void close() {
        copying.shutdownNow();
        copying.close();
    }

    private interface Part {
        void run() throws IOException;
    }
}
