// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.trust;

import io.carillon.setup.roster.RosterMessages.MemberRecord;
import io.carillon.setup.roster.RosterMessages.Place;
import io.carillon.setup.roster.RosterMessages.Reply;
import io.carillon.setup.roster.RosterMessages.Request;
import io.carillon.setup.roster.RosterNetwork;
import io.carillon.wsrep.tls.CertifiedKey;
import io.carillon.wsrep.tls.OwnKey;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/** Calls a member at its port for replication. docs/internals/roster.md has the bytes of a call. */
public final class RosterClient implements RosterNetwork {
    /** Tells a call from a link of the ring. The digit is the version of the call. */
    public static final String PREFACE = "ROS1";
    static final int GO_AHEAD = '+';
    static final int MESSAGE_BYTES_MAX = 4 << 20;
    static final String PROTOCOL = "TLSv1.3";
    private static final int CONNECT_MS = 3000;
    private static final int GREETING_MS = 5000;
    private static final long EXCHANGE_S = 30;
    /** A sponsor calls the other members, and the applicant's ports, before it answers. */
    private static final long APPLICATION_S = 90;

    @Override
    public Reply call(final MemberRecord caller, final Place place, final Judge judge, final Request request) throws IOException {
        final long patienceS = request.hasApplication() ? APPLICATION_S : EXCHANGE_S;
        // A socket's own timeout counts for each read. An interrupt ends the whole call, and closes the socket of a virtual thread.
        final FutureTask<Reply> call = new FutureTask<>(() -> converse(caller, place, judge, request));
        Thread.ofVirtual().name("roster-call").start(call);
        try {
            return call.get(patienceS, TimeUnit.SECONDS);
        } catch (final TimeoutException e) {
            throw new IOException("it has not answered within " + patienceS + " seconds", e);
        } catch (final ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(String.valueOf(e.getCause()), e);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("this process exits", e);
        } finally {
            call.cancel(true);
        }
    }

    private static Reply converse(final MemberRecord caller, final Place place, final Judge judge, final Request request)
        throws IOException, GeneralSecurityException {
        try (Socket plain = new Socket(); SSLSocket socket = open(plain, caller, place)) {
            final Reply greeting = readReply(socket);
            judge.check(X509Signatures.identify(socket.getSession().getPeerCertificates()), greeting.getVerdict() == Reply.Verdict.REMOVED);
            if (greeting.getVerdict() != Reply.Verdict.GRANTED) {
                return greeting;
            }
            socket.getOutputStream().write(framed(request.toByteArray()));
            return readReply(socket);
        } catch (final CertificateException e) {
            throw new IOException(e.getMessage(), e);
        } catch (final EOFException e) {
            throw new IOException("it has closed the connection without an answer", e);
        }
    }

    /** Connects {@code plain}, and finishes the handshake of TLS. The caller judges the other end. */
    static SSLSocket open(final Socket plain, final MemberRecord caller, final Place place) throws IOException, GeneralSecurityException {
        final CertifiedKey own = X509Signatures.linkKey(caller);
        final SSLContext context = SSLContext.getInstance(PROTOCOL);
        context.init(new KeyManager[] {new OwnKey(own.key(), own.chain())}, InsecureTrustManagerFactory.INSTANCE.getTrustManagers(), null);
        try {
            connect(plain, place);
        } catch (final IOException e) {
            throw new IOException(e.getMessage() + ". Check that the member runs, and that its firewall admits this machine", e);
        }
        plain.setTcpNoDelay(true);
        plain.setSoTimeout(GREETING_MS);
        plain.getOutputStream().write(PREFACE.getBytes(StandardCharsets.US_ASCII));
        if (plain.getInputStream().read() != GO_AHEAD) {
            throw new IOException("what listens there is no member with carillon.trust, or its wsrep_allowlist lacks this machine");
        }
        plain.setSoTimeout(0);
        final SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(plain, null, place.getPort(), true);
        socket.setEnabledProtocols(new String[] {PROTOCOL});
        socket.startHandshake();
        return socket;
    }

    static byte[] framed(final byte[] message) {
        return ByteBuffer.allocate(Integer.BYTES + message.length).putInt(message.length).put(message).array();
    }

    static Reply readReply(final Socket socket) throws IOException {
        final DataInputStream in = new DataInputStream(socket.getInputStream());
        final int length = in.readInt();
        if (length < 0 || length > MESSAGE_BYTES_MAX) {
            throw new IOException("it has announced an answer of " + Integer.toUnsignedString(length) + " bytes");
        }
        final byte[] message = new byte[length];
        in.readFully(message);
        return Reply.parseFrom(message);
    }

    private static void connect(final Socket socket, final Place place) throws IOException {
        final InetSocketAddress address = new InetSocketAddress(place.getHost(), place.getPort());
        if (address.isUnresolved()) {
            throw new UnknownHostException("the name " + place.getHost() + " has no address");
        }
        socket.connect(address, CONNECT_MS);
    }

    @Override
    public void probe(final Place place) throws IOException {
        try (Socket socket = new Socket()) {
            connect(socket, place);
        }
    }

    @Override
    public void runAll(final List<Runnable> tasks) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            CompletableFuture.allOf(tasks.stream().map(task -> CompletableFuture.runAsync(task, threads))
                .toArray(CompletableFuture<?>[]::new)).join();
        }
    }
}
