// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.trust;

import com.google.protobuf.InvalidProtocolBufferException;
import io.carillon.setup.roster.Identity;
import io.carillon.setup.roster.RosterMessages.Reply;
import io.carillon.setup.roster.RosterMessages.Request;
import io.carillon.setup.roster.RosterMessages.Roster;
import io.carillon.setup.roster.RosterRefusal;
import io.carillon.setup.roster.Sponsor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the calls of {@link RosterClient}. Anybody may call, so the number, size and duration of calls are limited, and the event loop only
 * moves their bytes.
 *
 * <p><b>Threading:</b> the one event loop of all its channels.
 */
public final class RosterListener {
    static final int CALLS_MAX = 64;
    static final int STRANGER_BYTES_MAX = 128 << 10;
    private static final Logger LOG = LoggerFactory.getLogger(RosterListener.class);
    private static final long CLOSE_MS = 100;
    private static final long LINE_EVERY_NS = TimeUnit.SECONDS.toNanos(1);
    /** One thread, so that strangers can keep at most one processor busy. */
    private static final Executor HANDSHAKES = Executors.newSingleThreadExecutor(
        Thread.ofPlatform().name("carillon-roster-tls").daemon().factory());

    private final TrustDirectory directory;
    private final Sponsor sponsor;
    private final Duration patience;
    private final SslContext tls;
    /** The oldest comes first. */
    private final Set<Call> calls = new LinkedHashSet<>();
    private long loggedNs = System.nanoTime() - LINE_EVERY_NS;

    /** A caller has {@code patience} to send its request, and as long to take the answer. */
    public RosterListener(final TrustDirectory directory, final Sponsor sponsor, final Duration patience) throws SSLException {
        this.directory = directory;
        this.sponsor = sponsor;
        this.patience = patience;
        // Callers are judged after the handshake, so that they can be told the reason of a refusal.
        tls = SslContextBuilder.forServer(new CurrentKey(directory)).trustManager(InsecureTrustManagerFactory.INSTANCE)
            .clientAuth(ClientAuth.OPTIONAL).protocols(RosterClient.PROTOCOL).build();
    }

    /** Takes over a connection whose preface has been read. */
    public void accept(final Channel channel) {
        final Call call = new Call(channel, tls.newHandler(channel.alloc(), HANDSHAKES));
        calls.add(call);
        channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[] {RosterClient.GO_AHEAD}));
        channel.pipeline().addLast(call.encryption, call);
        if (calls.size() > CALLS_MAX) {
            dropIdleCall();
        }
    }

    /** The oldest idle call of the address with the most goes, so idle callers cannot keep anybody else out. */
    private void dropIdleCall() {
        final List<Call> idle = calls.stream().filter(call -> !call.isBeingAnswered).toList();
        final Map<String, Long> counts = idle.stream().collect(Collectors.groupingBy(call -> call.host, Collectors.counting()));
        Collections.max(idle, Comparator.comparing(call -> counts.getOrDefault(call.host, 0L)))
            .drop("more than " + CALLS_MAX + " calls are open. Repeat the command");
    }

    private void logRefusal(final String host, final String reason) {
        if (System.nanoTime() - loggedNs >= LINE_EVERY_NS) {
            loggedNs = System.nanoTime();
            LOG.info("Refused a call about the roster from {}: {}", host, reason);
        }
    }

    private final class Call extends ByteToMessageDecoder {
        private final Channel channel;
        private final SslHandler encryption;
        private final String host;
        private Future<?> deadline;
        private int bytesMax = STRANGER_BYTES_MAX;
        private boolean hasAsked;
        private boolean isBeingAnswered;
        private CompletableFuture<Identity> caller = new CompletableFuture<>();

        Call(final Channel channel, final SslHandler encryption) {
            this.channel = channel;
            this.encryption = encryption;
            host = channel.remoteAddress() instanceof InetSocketAddress address ? address.getHostString() : "?";
            encryption.setHandshakeTimeoutMillis(0);
            encryption.setCloseNotifyFlushTimeoutMillis(CLOSE_MS);
            deadline = dropLater();
        }

        private Future<?> dropLater() {
            return channel.eventLoop().schedule(() -> drop("the call was not finished within " + patience.toSeconds() + " seconds"),
                patience.toMillis(), TimeUnit.MILLISECONDS);
        }

        @Override
        public void userEventTriggered(final ChannelHandlerContext context, final Object event) {
            if (event instanceof SslHandshakeCompletionEvent done && done.isSuccess()) {
                try {
                    final Certificate[] chain = encryption.engine().getSession().getPeerCertificates();
                    caller = CompletableFuture.supplyAsync(() -> identify(chain), HANDSHAKES);
                    caller.whenCompleteAsync(this::onIdentified, channel.eventLoop());
                } catch (final SSLPeerUnverifiedException e) {
                    drop("it has shown no certificate");
                }
            }
        }

        private static Identity identify(final Certificate[] chain) {
            try {
                return X509Signatures.identify(chain);
            } catch (final CertificateException e) {
                throw new CompletionException(e.getMessage(), e);
            }
        }

        /** The caller waits for this greeting, so the limit for its request is known before that request comes. */
        private void onIdentified(final Identity identity, final @Nullable Throwable failure) {
            if (failure != null) {
                drop(String.valueOf(failure.getMessage()));
                return;
            }
            final Roster roster = directory.cached().getRoster();
            bytesMax = identity.entryIn(roster).isPresent() ? RosterClient.MESSAGE_BYTES_MAX : STRANGER_BYTES_MAX;
            if (roster.containsRemoved(identity.id())) {
                finish(RosterRefusal.replyFor(new RosterRefusal(Reply.Verdict.REMOVED, identity.whyUnlisted(roster))));
            } else {
                send(Reply.getDefaultInstance());
            }
        }

        @Override
        protected void decode(final ChannelHandlerContext context, final ByteBuf in, final List<Object> out) {
            if (hasAsked || !calls.contains(this)) {
                in.skipBytes(in.readableBytes());
                channel.close();
            } else if (in.readableBytes() >= Integer.BYTES) {
                final long length = in.getUnsignedInt(in.readerIndex());
                if (length > bytesMax) {
                    drop("the request has " + length + " bytes, and the limit is " + bytesMax);
                } else if (in.readableBytes() >= Integer.BYTES + length) {
                    answerAside(ByteBufUtil.getBytes(in.skipBytes(Integer.BYTES).readSlice((int) length)));
                }
            }
        }

        private void answerAside(final byte[] request) {
            hasAsked = true;
            isBeingAnswered = true;
            deadline.cancel(false);
            caller.thenApplyAsync(identity -> answer(identity, request), Thread.ofVirtual().name("roster-answer")::start)
                .exceptionally(failure -> RosterRefusal.replyFor(new IOException("the request has failed: " + failure.getMessage())))
                .thenAcceptAsync(this::finish, channel.eventLoop());
        }

        private Reply answer(final Identity identity, final byte[] request) {
            try {
                return sponsor.answer(identity, Request.parseFrom(request));
            } catch (final InvalidProtocolBufferException e) {
                return RosterRefusal.replyFor(new RosterRefusal("the request is malformed"));
            }
        }

        private void finish(final Reply reply) {
            isBeingAnswered = false;
            if (reply.getVerdict() != Reply.Verdict.GRANTED) {
                logRefusal(host, reply.getReason());
            }
            deadline.cancel(false);
            deadline = dropLater();
            send(reply).addListener(sent -> end());
        }

        private ChannelFuture send(final Reply reply) {
            return channel.writeAndFlush(Unpooled.wrappedBuffer(RosterClient.framed(reply.toByteArray())));
        }

        private void drop(final String reason) {
            logRefusal(host, reason);
            if (encryption.handshakeFuture().isSuccess() && !hasAsked) {
                send(RosterRefusal.replyFor(new IOException("the member has refused the caller: " + reason)));
            }
            end();
        }

        /** A call counts until its answer is computed, even if the caller has hung up. */
        private void end() {
            deadline.cancel(false);
            if (!isBeingAnswered) {
                calls.remove(this);
            }
            channel.close();
        }

        @Override
        public void channelInactive(final ChannelHandlerContext context) throws Exception {
            end();
            super.channelInactive(context);
        }

        @Override
        public void exceptionCaught(final ChannelHandlerContext context, final Throwable cause) {
            logRefusal(host, "the connection has failed with " + cause.getClass().getSimpleName());
            end();
        }
    }
}
