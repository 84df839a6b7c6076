// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpResponseEncoder;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.ssl.SslContext;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request and its answer. A client that asks for no route gets the fallback after its first line, or when it has stopped sending.
 * Some load balancers that were made for {@code clustercheck} send nothing at all. They look like clients whose request is late, so the
 * fallback decides how silence is answered.
 *
 * <p><b>Threading:</b> the channel's event loop.
 */
final class HttpConnection extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
    private static final int BYTES_MAX = 64 << 10;
    private static final int HEADERS_MAX = 16 << 10;
    private static final long SILENCE_MS = 200;
    /** Linux has resent a lost request three times by then, and HAProxy's check has not timed out yet. */
    private static final long LATE_MS = 1500;
    private static final long REQUEST_MS = 5000;
    private static final long ANSWER_MS = 10_000;
    private static final long LINGER_MS = 800;
    private static final byte TLS_HANDSHAKE = 0x16;
    private static final int BEGINNING_MAX = 256;
    private static final Pattern UNFINISHED_LINE = Pattern.compile("(\\s*[A-Za-z]+( [^\\n]*)?)?");
    private static final Pattern TARGET = Pattern.compile("\\S*/\\S*");
    private static final Pattern SCHEME_AND_HOST = Pattern.compile("^(?i:https?)://[^/]*");

    private enum Phase {
        /** The first line has not come. */
        SILENT,
        /** The first line has still not come, and the fallback has no answer that fits every request. */
        LATE,
        /** A request for a route, or a TLS handshake, has begun. */
        READING,
        ANSWERING,
        STREAMING,
        /** The answer is sent. What still comes is read, since a socket that is closed with unread bytes takes its answer with it. */
        LINGERING
    }

    private final Channel channel;
    private final HttpRoutes routes;
    private final HttpAccess access;
    private final HttpListener listener;
    /** The first bytes that the client has sent. */
    private final StringBuilder beginning = new StringBuilder();
    private Phase phase = Phase.SILENT;
    private @Nullable Future<?> deadline;
    private int received;
    private boolean isEncrypted;
    private boolean isHead;
    private boolean hasInputEnded;

    HttpConnection(final Channel channel, final HttpRoutes routes, final HttpAccess access, final HttpListener listener) {
        this.channel = channel;
        this.routes = routes;
        this.access = access;
        this.listener = listener;
    }

    void begin() {
        channel.pipeline().addLast(new Intake(), new Decoder(), new HttpResponseEncoder(), this);
        channel.closeFuture().addListener(closed -> cancelDeadline());
        enter(Phase.SILENT);
    }

    private void enter(final Phase next) {
        phase = next;
        cancelDeadline();
        final long ms = switch (next) {
            case SILENT -> routes.fallback() == null ? REQUEST_MS : SILENCE_MS;
            case LATE -> LATE_MS;
            case READING -> REQUEST_MS;
            case ANSWERING -> ANSWER_MS;
            case STREAMING -> 0;
            case LINGERING -> LINGER_MS;
        };
        if (ms > 0 && channel.isOpen()) {
            deadline = channel.eventLoop().schedule(this::onDeadline, ms, TimeUnit.MILLISECONDS);
        }
    }

    private void cancelDeadline() {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }

    private boolean isUnanswered() {
        return lacksFirstLine() || phase == Phase.READING;
    }

    private boolean lacksFirstLine() {
        return phase == Phase.SILENT || phase == Phase.LATE;
    }

    private boolean mayStillAsk() {
        return !hasInputEnded && UNFINISHED_LINE.matcher(beginning).matches();
    }

    private void onDeadline() {
        final HttpRoutes.Fallback fallback = routes.fallback();
        if (phase != Phase.SILENT || fallback == null || !mayStillAsk()) {
            giveUp();
            return;
        }
        final HttpReply reply = fallback.earlyReplyToSilence();
        if (reply != null) {
            answer(reply);
        } else {
            enter(Phase.LATE);
        }
    }

    /** Waits no longer for the client. */
    private void giveUp() {
        final HttpRoutes.Fallback fallback = routes.fallback();
        if (lacksFirstLine() && fallback != null) {
            // A malformed request may still name a health check, and must not pass by the answer of another one.
            final Matcher target = TARGET.matcher(beginning);
            answer(mayStillAsk() ? fallback.lastReplyToSilence() : fallback.reply(target.find() ? path(target.group()) : ""));
        } else if (phase == Phase.READING && !isEncrypted) {
            answer(HttpReply.text(HttpResponseStatus.REQUEST_TIMEOUT, "The request has not arrived whole."));
        } else {
            channel.close();
        }
    }

    /** Makes room for another connection. */
    void evict() {
        giveUp();
        channel.close();
    }

    private static String path(final HttpRequest request) {
        return path(request.uri());
    }

    private static String path(final String target) {
        return SCHEME_AND_HOST.matcher(target.split("\\?", 2)[0]).replaceFirst("");
    }

    private void onRequestLine(final HttpRequest request) {
        isHead = request.method().equals(HttpMethod.HEAD);
        final HttpRoutes.Fallback fallback = routes.fallback();
        if (fallback != null && routes.find(path(request)) == null) {
            answer(fallback.reply(path(request)));
        } else {
            enter(Phase.READING);
        }
    }

    @Override
    public void channelRead(final ChannelHandlerContext context, final Object message) {
        try {
            if (isUnanswered() && message instanceof HttpRequest request) {
                onRequest(request);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void onRequest(final HttpRequest request) {
        final HttpRoutes.Route route = routes.find(path(request));
        final boolean isRead = isHead || request.method().equals(HttpMethod.GET);
        if (request.decoderResult().isFailure()) {
            onMalformed(request.decoderResult().cause());
        } else if (route == null) {
            answer(routes.notFound());
        } else if (route instanceof HttpRoutes.Open open && (isRead || request.method().equals(HttpMethod.OPTIONS))) {
            answerLater(open.source()); // HAProxy asks with OPTIONS by default
        } else if (!isRead) {
            answer(HttpReply.text(HttpResponseStatus.METHOD_NOT_ALLOWED, "Only GET is answered here.").with("Allow", "GET, HEAD"));
        } else {
            onGuarded(route, request.headers());
        }
    }

    private void onMalformed(final Throwable cause) {
        if (lacksFirstLine() && routes.fallback() != null) {
            giveUp();
        } else if (cause instanceof TooLongHttpHeaderException) {
            answer(HttpReply.text(HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE, "The headers exceed " + HEADERS_MAX + " bytes."));
        } else {
            answer(HttpReply.text(HttpResponseStatus.BAD_REQUEST, "This is no whole HTTP request."));
        }
    }

    private void onGuarded(final HttpRoutes.Route route, final HttpHeaders headers) {
        final boolean isLocal = channel.remoteAddress() instanceof InetSocketAddress client && client.getAddress().isLoopbackAddress();
        final HttpReply refusal = access.refusal(headers, isLocal, isEncrypted);
        if (refusal != null) {
            answer(refusal);
        } else if (route instanceof HttpRoutes.Events events && events.stream().isFull() || !listener.admit(this)) {
            answer(HttpReply.text(HttpResponseStatus.TOO_MANY_REQUESTS, "Too many clients read from this port.").with("Retry-After", "5"));
        } else if (route instanceof HttpRoutes.Guarded guarded) {
            answerLater(guarded.source());
        } else if (isHead) {
            answer(EventStream.HEAD);
        } else if (route instanceof HttpRoutes.Events events) {
            enter(Phase.STREAMING);
            events.stream().subscribe(channel, () -> access.refusal(headers, isLocal, isEncrypted) == null);
        }
    }

    private void answerLater(final HttpRoutes.Source source) {
        enter(Phase.ANSWERING);
        source.reply().whenCompleteAsync((reply, failure) -> {
            if (failure != null) {
                LOG.warn("An HTTP request could not be answered", failure);
            }
            answer(failure == null ? reply : HttpReply.text(HttpResponseStatus.INTERNAL_SERVER_ERROR, "The log says what has failed."));
        }, channel.eventLoop());
    }

    private void answer(final HttpReply reply) {
        enter(Phase.ANSWERING);
        final HttpHeaders headers = reply.head().headers().setInt("Content-Length", reply.body().length);
        final ByteBuf body = isHead ? Unpooled.EMPTY_BUFFER : Unpooled.wrappedBuffer(reply.body());
        channel.writeAndFlush(new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, reply.status(), body, headers, EmptyHttpHeaders.INSTANCE))
            .addListener(sent -> {
                if (hasInputEnded || isEncrypted || !sent.isSuccess()) {
                    channel.close();
                } else if (channel.isOpen()) {
                    enter(Phase.LINGERING);
                    ((DuplexChannel) channel).shutdownOutput();
                    listener.letWait(this);
                }
            });
    }

    @Override
    public void userEventTriggered(final ChannelHandlerContext context, final Object event) {
        if (event == ChannelInputShutdownEvent.INSTANCE) {
            hasInputEnded = true;
            if (phase != Phase.ANSWERING) {
                giveUp();
            }
        }
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext context, final Throwable cause) {
        LOG.debug("an HTTP connection", cause);
        context.close();
    }

    /** Sees the bytes first: counts them, and tells TLS from plain text. */
    private final class Intake extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(final ChannelHandlerContext context, final Object message) {
            final ByteBuf bytes = (ByteBuf) message;
            final SslContext tls = access.tls();
            if (received == 0 && isUnanswered() && tls != null && bytes.getByte(bytes.readerIndex()) == TLS_HANDSHAKE) {
                isEncrypted = true;
                context.pipeline().addAfter(context.name(), null, tls.newHandler(context.alloc()));
                enter(Phase.READING);
            }
            if (lacksFirstLine()) {
                final int length = Math.min(bytes.readableBytes(), BEGINNING_MAX - beginning.length());
                beginning.append(bytes.getCharSequence(bytes.readerIndex(), length, StandardCharsets.ISO_8859_1));
            }
            received += bytes.readableBytes();
            if (received > BYTES_MAX) {
                bytes.release();
                evict();
            } else if (isUnanswered() || isEncrypted) {
                context.fireChannelRead(bytes);
            } else {
                bytes.release();
            }
        }
    }

    /** Tells of a request's first line before its headers have come. */
    private final class Decoder extends HttpRequestDecoder {
        Decoder() {
            // Scripts end their lines without a carriage return. No request follows the first, so none can be smuggled in.
            super(new HttpDecoderConfig().setMaxHeaderSize(HEADERS_MAX).setStrictLineParsing(false));
        }

        @Override
        protected HttpMessage createMessage(final String[] initialLine) throws Exception {
            final HttpMessage message = super.createMessage(initialLine);
            if (isUnanswered()) {
                onRequestLine((HttpRequest) message);
            }
            return message;
        }
    }
}
