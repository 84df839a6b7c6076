// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.transport;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;

/** What tests need of this machine's loopback interface. */
public final class Loopback {
    private Loopback() {
    }

    /** Reports the test as skipped where IPv6 is turned off, as it is in the containers of older Docker engines. */
    public static void assumeIpv6() throws SocketException {
        assumeTrue(NetworkInterface.getByInetAddress(InetAddress.ofLiteral("::1")) != null, "this machine does not have the address ::1");
    }
}
