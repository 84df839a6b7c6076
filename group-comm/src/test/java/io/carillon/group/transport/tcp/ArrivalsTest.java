// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.transport.tcp;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.group.transport.TransportConfig;
import java.net.InetAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Idle connections from one address must not keep a node at another address from linking. */
final class ArrivalsTest {
    private static final int HANDSHAKES_MAX = 8;
    private static final long HOUR_NS = TimeUnit.HOURS.toNanos(1);

    @Test
    void theAddressWithTheMostHandshakesMakesRoom() throws Exception {
        final TransportConfig config = MeshNode.loopback().withLimits(HANDSHAKES_MAX, 4).withPatience(HOUR_NS, HOUR_NS, HOUR_NS);
        final List<Socket> idle = new ArrayList<>();
        try (MeshNode first = new MeshNode(1, "shop", config).start(); MeshNode second = new MeshNode(2, "shop", config)) {
            while (idle.size() <= HANDSHAKES_MAX) {
                idle.add(new Socket("127.0.0.1", first.port(), InetAddress.ofLiteral("127.0.0.9"), 0));
            }
            assertEquals(-1, idle.getLast().getInputStream().read());
            second.start(first).until(() -> second.mesh.peerCount() == 1);
        } finally {
            for (final Socket socket : idle) {
                socket.close();
            }
        }
    }
}
