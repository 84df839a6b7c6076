// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.process;

import java.net.InetSocketAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a process listens.
 *
 * @param host a name, or an IP address without brackets; empty: all addresses of this machine.
 * @param port 0: any that is free.
 */
public record ListenAddress(String host, int port) {
    private static final Pattern FORM = Pattern.compile("(?:\\[([0-9A-Fa-f:.%\\w]+)]:|([^\\s:\\[\\]/]*):)?(\\d{1,5})");
    private static final String EXPECTED = "HOST:PORT, [IPV6]:PORT, or :PORT for all addresses of this machine";
    private static final int PORT_MAX = 65_535;

    /** Throws {@link IllegalArgumentException} saying what was expected. */
    public static ListenAddress parse(final String text) {
        final Matcher form = FORM.matcher(text);
        if (!form.matches() || Integer.parseInt(form.group(3)) > PORT_MAX) {
            throw new IllegalArgumentException(EXPECTED);
        }
        final String host = form.group(1) != null ? form.group(1) : form.group(2);
        return new ListenAddress(host == null || host.equals("*") ? "" : host, Integer.parseInt(form.group(3)));
    }

    /** Tells whether it stands for every address of this machine. */
    public boolean isWildcard() {
        return host.isEmpty() || host.equals("0.0.0.0") || host.equals("::");
    }

    /** For bind; looks the host up. */
    public InetSocketAddress socketAddress() {
        return host.isEmpty() ? new InetSocketAddress(port) : new InetSocketAddress(host, port);
    }

    /** Tells whether only this machine can reach it; looks the host up. */
    public boolean isLoopback() {
        final InetSocketAddress socket = socketAddress();
        return !socket.isUnresolved() && socket.getAddress().isLoopbackAddress();
    }

    /** The same port elsewhere. */
    public ListenAddress at(final String otherHost) {
        return new ListenAddress(otherHost, port);
    }

    @Override
    public String toString() {
        return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
    }
}
