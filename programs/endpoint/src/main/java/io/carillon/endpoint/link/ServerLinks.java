// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.carillon.wsrep.ClusterMember;
import io.netty.channel.ChannelInboundHandler;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.List;

/** Opens streams to members' servers. */
public interface ServerLinks {
    /**
     * Connects to {@code member}'s server on {@code loop}. {@code handler} gets what the server sends, its greeting first, and
     * {@code channelInactive} at the end; {@code channelWritabilityChanged} says when the link takes more.
     */
    Future<ServerLink> open(ClusterMember member, Vouching vouching, EventLoop loop, ChannelInboundHandler handler);

    /** Asks the endpoint at {@code hostAndPort} about its sessions: see {@link PeerServer#answers}. */
    Future<List<String>> ask(String hostAndPort, EventLoop loop, String question);
}
