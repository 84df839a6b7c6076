// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.transport.tcp;

import io.carillon.group.transport.Admission;
import io.carillon.group.transport.EngineLoop;
import io.carillon.group.transport.LinkRefusal;
import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import java.net.InetSocketAddress;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Accepted connections of which it is not known yet whether they are admitted. Nothing is read from them.
 *
 * <p><b>Threading:</b> the loop's thread.
 */
final class Arrivals {
    private final TcpMesh mesh;
    private final EngineLoop loop;
    private final Refusals refusals;
    private final Set<Channel> waiting = new LinkedHashSet<>();
    private final Map<Channel, Future<?>> timeouts = new HashMap<>();
    private Admission admission = Admission.ALL;

    Arrivals(final TcpMesh mesh, final EngineLoop loop, final Refusals refusals) {
        this.mesh = mesh;
        this.loop = loop;
        this.refusals = refusals;
    }

    void admission(final Admission asked) {
        admission = asked;
    }

    Admission admission() {
        return admission;
    }

    /** Somebody connected. */
    void accept(final Channel channel) {
        final String ip = ipOf(channel);
        if (mesh.channels().inboundHandshakes() + waiting.size() >= mesh.config().unauthenticatedMax() && !makesRoomFor(ip)) {
            refuse(channel, LinkRefusal.TOO_MANY, ip);
            return;
        }
        waiting.add(channel);
        admission.ask(ip, admitted -> answered(channel, ip, admitted));
        if (waiting.contains(channel)) {
            channel.config().setAutoRead(false);
            final Future<?> timeout = loop.schedule(() -> {
                if (waiting.remove(channel)) {
                    refuse(channel, LinkRefusal.NOT_ANSWERED, ip);
                }
            }, mesh.config().handshakeNs());
            timeouts.put(channel, timeout);
            channel.closeFuture().addListener(closed -> forget(channel));
        }
    }

    private static String ipOf(final Channel channel) {
        return channel.remoteAddress() instanceof InetSocketAddress a && a.getAddress() != null
            ? Admission.textOf(a.getAddress()) : "?"; // it is gone already
    }

    /** The address with the most unfinished handshakes gives up its oldest one, so that it cannot keep the other addresses out. */
    private boolean makesRoomFor(final String ip) {
        final Map<String, List<Channel>> byIp = Stream.concat(
            mesh.channels().handshaking().stream().filter(c -> !c.initiator).map(c -> c.channel), waiting.stream())
            .collect(Collectors.groupingBy(Arrivals::ipOf));
        final List<Channel> most = byIp.values().stream().max(Comparator.comparingInt(List::size)).orElse(List.of());
        if (most.size() <= byIp.getOrDefault(ip, List.of()).size() + 1) {
            return false;
        }
        final Channel oldest = most.getFirst();
        if (forget(oldest)) {
            refuse(oldest, LinkRefusal.TOO_MANY, ipOf(oldest));
        } else {
            refusals.refuse(oldest.pipeline().get(Connection.class), LinkRefusal.TOO_MANY, "");
        }
        return true;
    }

    private void answered(final Channel channel, final String ip, final boolean admitted) {
        if (!forget(channel)) {
            return;
        }
        if (admitted) {
            mesh.channels().onAdmitted(channel);
            channel.config().setAutoRead(true);
        } else {
            refuse(channel, LinkRefusal.NOT_ALLOWED, ip);
        }
    }

    /** False when it does not wait. What waits for nothing keeps nothing: strangers may come by the thousand. */
    private boolean forget(final Channel channel) {
        final Future<?> timeout = timeouts.remove(channel);
        if (timeout != null) {
            timeout.cancel(false);
        }
        return waiting.remove(channel);
    }

    private void refuse(final Channel channel, final LinkRefusal refusal, final String ip) {
        refusals.count(refusal, ip, "");
        channel.close();
    }

    void closeAll() {
        for (final Channel channel : List.copyOf(waiting)) {
            forget(channel);
            channel.close();
        }
    }
}
