// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.admin;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;

/** Serves the connections of the command line: a line with a request, and a JSON document back. */
public final class ControlListener extends ChannelInitializer<Channel> {
    private final ControlRequests requests;

    public ControlListener(final EndpointControl endpoint) {
        requests = new ControlRequests(endpoint);
    }

    @Override
    protected void initChannel(final Channel accepted) {
        accepted.pipeline().addLast(new QuestionHandler(requests::answer));
    }
}
