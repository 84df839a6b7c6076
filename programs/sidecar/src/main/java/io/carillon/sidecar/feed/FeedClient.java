// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.feed;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.carillon.replicator.AddressQuestion;
import io.carillon.replicator.OutcomeAnswer;
import io.carillon.replicator.WriteSetOutcomes;
import io.carillon.replicator.members.AddressPlan;
import io.carillon.replicator.message.Control;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One endpoint's connection. While it does not read, it is asked for nothing more, and gets only the latest of what changed meanwhile.
 *
 * <p><b>Threading:</b> the feed's.
 */
final class FeedClient extends SimpleChannelInboundHandler<ByteBuf> {
    private static final Logger LOG = LoggerFactory.getLogger(FeedClient.class);
    private static final int QUESTIONS_MAX = 4096;
    /** Each search may hold some megabytes, and an endpoint asks for one at a time. */
    private static final int SEARCHES_MAX = 4;
    private static final long MS = 1_000_000L;
    private static final long WITHIN_MS_MAX = 600_000;
    private static final long LOOK_MS = 500;
    /** An endpoint asks for a sign of life each second. Unlike time, looks do not pass where this process stands still, too. */
    private static final int SILENT_LOOKS = 5;

    private final FeedServer server;
    private @Nullable ChannelHandlerContext context;
    /** What is to follow as soon as it reads on. */
    private byte @Nullable [] lateView;
    private byte @Nullable [] lateTrouble;
    private String address = "";
    private int served;
    private int questions;
    private int searches;
    private boolean asksForAddresses;
    private @Nullable Future<?> looks;
    private int silentLooks;

    FeedClient(final FeedServer server) {
        this.server = server;
    }

    @Override
    public void channelActive(final ChannelHandlerContext active) {
        context = active;
        if (!server.opened(this)) {
            active.close();
        }
    }

    @Override
    public void channelInactive(final ChannelHandlerContext from) {
        if (looks != null) {
            looks.cancel(false);
        }
        if (asksForAddresses) {
            server.addressesGone();
        }
        server.closed(this);
    }

    private void look() {
        if (!isSilent() && ++silentLooks == SILENT_LOOKS) {
            server.serves();
        }
    }

    private boolean isSilent() {
        return silentLooks >= SILENT_LOOKS;
    }

    /** Closes the connection. */
    void end() {
        if (context != null) {
            context.close();
        }
    }

    /** Where other members' endpoints reach the server; empty: it has not said, or stands still. */
    String address() {
        return isSilent() ? "" : address;
    }

    /** Clients that it has at the server. */
    int served() {
        return served;
    }

    void view(final byte[] line) {
        lateView = line;
        tellChanges();
    }

    void trouble(final byte[] line) {
        lateTrouble = line;
        tellChanges();
    }

    private void tellChanges() {
        if (context == null || !context.channel().isWritable()) {
            return;
        }
        if (lateView != null) {
            write(lateView);
            lateView = null;
        }
        if (lateTrouble != null) {
            write(lateTrouble);
            lateTrouble = null;
        }
    }

    private void write(final byte[] line) {
        if (context != null) {
            context.writeAndFlush(Unpooled.wrappedBuffer(line), context.voidPromise());
        }
    }

    @Override
    public void channelWritabilityChanged(final ChannelHandlerContext of) {
        of.channel().config().setAutoRead(of.channel().isWritable());
        tellChanges();
    }

    @Override
    protected void channelRead0(final ChannelHandlerContext from, final ByteBuf line) throws JsonProcessingException {
        final JsonNode said = FeedLines.read(ByteBufUtil.getBytes(line));
        final boolean speaksAgain = isSilent();
        silentLooks = 0;
        if (looks == null && said.has("alive")) {
            looks = from.executor().scheduleWithFixedDelay(this::look, LOOK_MS, LOOK_MS, TimeUnit.MILLISECONDS);
        }
        if (speaksAgain || said.has("endpoint") || said.has("clients")) {
            address = said.path("endpoint").asText(address);
            served = Math.max(0, said.path("clients").asInt(served));
            server.serves();
        }
        if (said.has("sessions")) {
            server.sessions(this, FeedLines.sessions(said.path("sessions")));
        }
        if (said.path("ask").isIntegralNumber()) {
            question(said.path("ask").longValue(), said);
        }
    }

    private void question(final long number, final JsonNode asked) {
        final long withinNs = MS * Math.clamp(asked.path("withinMs").asLong(), 0, WITHIN_MS_MAX);
        if (questions >= QUESTIONS_MAX) {
            write(FeedLines.failure(number, "more than " + QUESTIONS_MAX + " questions are open"));
        } else if (asked.has("released")) {
            questions++;
            server.released(asked.path("released").asLong(), withinNs, is -> answer(FeedLines.released(number, is)));
        } else if (asked.has("alive")) {
            questions++;
            server.alive(() -> answer(FeedLines.alive(number, server.certified())));
        } else if (asked.has("addresses")) {
            questions++;
            asksForAddresses = true;
            server.addresses(new AddressQuestion(number, new AddressPlan(asked.path("addresses").asInt()),
                asked.path("releasedAfter").asLong(Long.MIN_VALUE)), this::answer);
        } else if (asked.has("fates")) {
            fates(number, asked, withinNs);
        } else if (asked.has("changes")) {
            changes(number, asked, withinNs);
        } else {
            write(FeedLines.failure(number, "this version of the sidecar does not know the question"));
        }
    }

    private void fates(final long number, final JsonNode asked, final long withinNs) {
        final UUID session;
        try {
            session = UUID.fromString(asked.path("fates").asText());
        } catch (final IllegalArgumentException e) {
            write(FeedLines.failure(number, "no session of a server: " + e.getMessage()));
            return;
        }
        final List<Long> connections = new ArrayList<>();
        for (final JsonNode connection : asked.path("connections")) {
            if (connection.asLong() <= 0) {
                write(FeedLines.failure(number, "no id of a connection: " + connection));
                return;
            }
            connections.add(connection.asLong());
        }
        questions++;
        server.fates(new Control.Fence(session, connections), asked.path("beyond").asLong(-1), withinNs, new OutcomeAnswer() {
            @Override
            public void told(final WriteSetOutcomes outcomes) {
                answer(FeedLines.fates(number, outcomes));
            }

            @Override
            public void unknown(final String why) {
                answer(FeedLines.failure(number, why));
            }
        });
    }

    private void changes(final long number, final JsonNode asked, final long withinNs) {
        final UUID history = server.history();
        final long after = asked.path("beyond").asLong(-1);
        final long until = asked.path("until").asLong(-1);
        if (!history.toString().equals(asked.path("changes").asText()) || after < 0 || until < after) {
            write(FeedLines.failure(number, "seqnos " + after + " to " + until + " are no span of the history " + history));
        } else if (searches >= SEARCHES_MAX) {
            write(FeedLines.failure(number, "more than " + SEARCHES_MAX + " questions for changes are open"));
        } else {
            searches++;
            server.changes(history, after, until, withinNs, changes -> {
                searches--;
                write(FeedLines.changes(number, changes));
            });
        }
    }

    private void answer(final byte[] line) {
        questions--;
        write(line);
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext from, final Throwable cause) {
        LOG.info("The connection of an endpoint to this sidecar is closed: {}", cause.getMessage());
        from.close();
    }
}
