// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cluster;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.ClusterView;
import io.carillon.wsrep.NodeState;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.LineBasedFrameDecoder;
import io.netty.util.concurrent.Future;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to a sidecar, this node's or another member's: the latest that it said, and questions to it. A process that stands still
 * keeps its connections, so the sidecar is asked for a sign of life.
 *
 * <p><b>Threading:</b> the feed's thread.
 */
final class SidecarFeed extends SimpleChannelInboundHandler<ByteBuf> {
    private static final Logger LOG = LoggerFactory.getLogger(SidecarFeed.class);
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final int LINE_LENGTH_MAX = 16 << 20;
    private static final long LOOK_MS = 500;
    private static final int LOOKS_A_QUESTION = 2;
    /** Unlike time they do not pass where this process stands still, too. */
    private static final int SILENT_LOOKS = 4;

    private final EventLoop loop;
    private final Consumer<SidecarFeed> changed;
    private final Map<Long, Consumer<JsonNode>> questions = new HashMap<>();
    private PeerFeeds.@Nullable Stream stream;
    private @Nullable Future<?> looks;
    private long numbers;
    private int looksCount;
    private int silentLooks;
    private boolean isEnded;
    private @Nullable ClusterView view;
    private @Nullable String trouble;
    private long certified = -1;

    /** {@code changed} hears of each change of what the methods here say. */
    SidecarFeed(final EventLoop loop, final Consumer<SidecarFeed> changed) {
        this.loop = loop;
        this.changed = changed;
    }

    /** For the channel by which the sidecar's lines come. */
    ChannelHandler handler() {
        return new ChannelInitializer<>() {
            @Override
            protected void initChannel(final Channel channel) {
                channel.pipeline().addLast(new LineBasedFrameDecoder(LINE_LENGTH_MAX), SidecarFeed.this);
            }
        };
    }

    /** Begins to talk, by {@code to}. */
    void begin(final PeerFeeds.Stream to) {
        stream = to;
        looks = loop.scheduleWithFixedDelay(this::look, LOOK_MS, LOOK_MS, TimeUnit.MILLISECONDS);
    }

    /** The latest view; null: it has not said any, or says nothing any more. */
    @Nullable ClusterView view() {
        return isEnded || isSilent() ? null : view;
    }

    /** Why its server takes no clients; null: it does. */
    @Nullable String trouble() {
        return trouble;
    }

    /** The last seqno that it has said to be certified; -1: it has not said any. */
    long certified() {
        return certified;
    }

    /** Whether it certifies what is ordered now. A sidecar does that only as fast as its server takes the write sets. */
    boolean keepsUp() {
        final ClusterView latest = view();
        final ClusterMember self = latest == null || !latest.isPrimary() ? null : latest.self();
        return self != null && !self.isLost() && (self.state() == NodeState.SYNCED || self.state() == NodeState.DONOR);
    }

    boolean isSilent() {
        return silentLooks >= SILENT_LOOKS;
    }

    boolean isEnded() {
        return isEnded;
    }

    void close() {
        if (stream != null) {
            stream.close();
        }
    }

    // ---- to the sidecar

    void send(final ObjectNode document) {
        if (stream != null && !isEnded) {
            stream.write(Unpooled.copiedBuffer(document + "\n", StandardCharsets.UTF_8));
            stream.flush();
        }
    }

    /** {@code answer} gets a document with a field "error" where the sidecar has none, or is gone. */
    void ask(final ObjectNode question, final Consumer<JsonNode> answer) {
        if (isEnded || isSilent()) {
            answer.accept(noAnswer());
            return;
        }
        final long number = ++numbers;
        questions.put(number, answer);
        send(question.put("ask", number));
    }

    private static JsonNode noAnswer() {
        return MAPPER.createObjectNode().put("error", "the connection to the sidecar broke");
    }

    private void look() {
        if (!isSilent() && ++silentLooks == SILENT_LOOKS) {
            changed.accept(this);
            forgetQuestions();
        }
        if (!isSilent() && ++looksCount % LOOKS_A_QUESTION == 0) {
            ask(MAPPER.createObjectNode().put("alive", true), any -> { });
        }
    }

    /** After others know of it, who may ask another sidecar then. */
    private void forgetQuestions() {
        final List<Consumer<JsonNode>> open = List.copyOf(questions.values());
        questions.clear();
        open.forEach(question -> question.accept(noAnswer()));
    }

    // ---- from the sidecar

    @Override
    protected void channelRead0(final ChannelHandlerContext from, final ByteBuf bytes) throws JsonProcessingException {
        final JsonNode line = MAPPER.readTree(bytes.toString(StandardCharsets.UTF_8));
        final boolean speaksAgain = isSilent();
        silentLooks = 0;
        if (line.has("view")) {
            view = FeedReader.view(line.path("view"));
        }
        if (line.has("trouble")) {
            trouble = line.path("trouble").textValue();
        }
        final long before = certified;
        certified = line.path("certified").asLong(before);
        if (speaksAgain || line.has("view") || line.has("trouble") || certified != before) {
            changed.accept(this);
        }
        final Consumer<JsonNode> answer = line.has("answer") ? questions.remove(line.path("answer").asLong()) : null;
        if (answer != null) {
            answer.accept(line);
        }
    }

    @Override
    public void channelInactive(final ChannelHandlerContext from) {
        isEnded = true;
        if (looks != null) {
            looks.cancel(false);
        }
        changed.accept(this);
        forgetQuestions();
    }

    @Override
    public void exceptionCaught(final ChannelHandlerContext from, final Throwable cause) {
        LOG.warn("The connection to the sidecar is made anew: {}", cause.toString());
        from.close();
    }
}
