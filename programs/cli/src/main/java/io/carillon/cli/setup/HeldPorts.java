// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.setup;

import java.io.IOException;
import java.net.BindException;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/** Listens at the ports that a new member will need. That shows that they are free, and lets the cluster try the firewall. */
final class HeldPorts implements AutoCloseable {
    static final int SNAPSHOTS = 4444;
    static final int ENDPOINTS = 4569;

    private final List<ServerSocket> sockets = new ArrayList<>();

    HeldPorts(final List<Integer> ports) throws IOException {
        for (final int port : ports) {
            try {
                sockets.add(new ServerSocket(port));
            } catch (final BindException e) {
                close();
                throw new IOException("another process has port " + port + ", which Carillon needs. This names the process: ss -ltnp"
                    + " 'sport = :" + port + "'", e);
            }
        }
    }

    @Override
    public void close() throws IOException {
        for (final ServerSocket socket : sockets) {
            socket.close();
        }
    }
}
