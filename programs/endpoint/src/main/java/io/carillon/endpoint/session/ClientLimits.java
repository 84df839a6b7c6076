// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import io.netty.channel.Channel;
import java.util.concurrent.Semaphore;

/**
 * Bounds the connections of clients from their first moment, and the memory of those that have not logged in.
 *
 * <p><b>Threading:</b> any thread.
 */
final class ClientLimits {
    /** Bytes of a login that anybody may send. */
    static final int LOGIN_USUAL = 8 << 10;
    /** Servers take 64 KiB of attributes, and a ticket of Kerberos may be as long. */
    static final int LOGIN_MAX = 160 << 10;
    private static final int LONG_LOGINS_MAX = 64;

    private final Semaphore connections;
    private final Semaphore longLogins = new Semaphore(LONG_LOGINS_MAX);

    ClientLimits(final int connectionsMax) {
        connections = new Semaphore(connectionsMax);
    }

    /** Counts {@code channel} until it is closed; false: there are too many. */
    boolean admit(final Channel channel) {
        if (!connections.tryAcquire()) {
            return false;
        }
        channel.closeFuture().addListener(closed -> connections.release());
        return true;
    }

    /** A login goes beyond {@link #LOGIN_USUAL}; false: too many do. */
    boolean beginLongLogin() {
        return longLogins.tryAcquire();
    }

    void endLongLogin() {
        longLogins.release();
    }
}
