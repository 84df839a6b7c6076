// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.concurrent.Promise;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;

/**
 * Asks another endpoint about its sessions.
 *
 * <p><b>Threading:</b> the channel's event loop.
 */
final class PeerQuestion extends PeerStream {
    private static final int LINES_MAX = 256;

    private final String question;
    private final Promise<List<String>> answer;
    private final List<String> lines = new ArrayList<>();

    PeerQuestion(final String question, final Promise<List<String>> answer, final Limits limits) {
        super(limits, Purpose.SESSIONS);
        this.question = question;
        this.answer = answer;
    }

    @Override
    void onGreeted() {
        notice(LINE, question);
    }

    @Override
    void onSeqno(final long seqno) {
        fail("it answers a question with a stream");
    }

    @Override
    void onData(final ByteBuf bytes) {
        bytes.release();
    }

    @Override
    void onNotice(final long kind, final String text) {
        if (kind == REFUSED) {
            fail(text);
        } else if (lines.size() == LINES_MAX) {
            fail("its answer has more than " + LINES_MAX + " lines");
        } else if (kind == LINE && text.isEmpty()) {
            answer.trySuccess(List.copyOf(lines));
            channel().close();
        } else if (kind == LINE) {
            lines.add(text);
        }
    }

    @Override
    void onFailure(final String reason) {
        answer.tryFailure(new ConnectException(reason));
    }

    @Override
    public void channelInactive(final ChannelHandlerContext inactive) throws Exception {
        super.channelInactive(inactive);
        onFailure("it closed the connection");
    }
}
