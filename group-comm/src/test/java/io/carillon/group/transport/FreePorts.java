// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.transport;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Ports for tests that must name a port before a node listens on it. The kernel could hand out a port of its own choice again in the
 * meantime, so these ports lie below its range. Several JVMs test at once: each reserves an odd port by listening on the even port below
 * it until the JVM ends.
 */
public final class FreePorts {
    private static final int FIRST = 31_000;
    private static final int FIRST_EPHEMERAL = 32_768;
    /** The garbage collector would close a socket to which nothing refers. */
    @SuppressWarnings("ModifiedButNotUsed")
    private static final List<ServerSocket> RESERVATIONS = new ArrayList<>();

    private FreePorts() {
    }

    /** Returns a port that no other test gets while this JVM runs. */
    public static synchronized int next() throws IOException {
        for (int even = FIRST; even < FIRST_EPHEMERAL; even += 2) {
            if (reserve(even)) {
                return even + 1;
            }
        }
        throw new BindException("all ports from " + FIRST + " to " + (FIRST_EPHEMERAL - 1) + " are in use");
    }

    /** Returns such a port on loopback, as HOST:PORT. */
    public static String nextAddress() throws IOException {
        return "127.0.0.1:" + next();
    }

    private static boolean reserve(final int even) throws IOException {
        try {
            RESERVATIONS.add(new ServerSocket(even, 1, InetAddress.getLoopbackAddress()));
            new ServerSocket(even + 1).close();
            return true;
        } catch (final BindException inUse) {
            return false;
        }
    }
}
