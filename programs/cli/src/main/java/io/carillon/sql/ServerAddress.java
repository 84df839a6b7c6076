// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a server takes connections.
 *
 * @param host name or address, in brackets if it is IPv6; or the path of a Unix socket.
 * @param port 0 for a Unix socket.
 * @param member the id of the member to whose server a sidecar's socket is to lead; empty if the address is the server's own.
 */
public record ServerAddress(String host, int port, String member) {
    /** Nothing else may pass: the host becomes a part of the driver's URL, and other servers name it. */
    private static final Pattern TCP = Pattern.compile("([\\w.-]+|\\[[\\p{XDigit}:.]+])(?::(\\d{1,5}))?");
    private static final int HIGHEST_PORT = 65_535;

    public ServerAddress(final String host, final int port) {
        this(host, port, "");
    }

    /** Reads {@code HOST[:PORT]} or a path. Throws {@link IllegalArgumentException} if the text is neither. */
    public static ServerAddress parse(final String text, final int defaultPort) {
        if (text.contains("/")) {
            return new ServerAddress(text, 0);
        }
        final Matcher parts = TCP.matcher(text);
        final int port = !parts.matches() ? -1 : parts.group(2) == null ? 0 : Integer.parseInt(parts.group(2));
        if (port < 0 || port > HIGHEST_PORT) {
            throw new IllegalArgumentException("'" + text + "' is neither HOST[:PORT] nor the path of a socket");
        }
        return new ServerAddress(parts.group(1), port == 0 ? defaultPort : port);
    }

    public static ServerAddress ofSocket(final Path socket) {
        return new ServerAddress(socket.toString(), 0);
    }

    public boolean isSocket() {
        return port == 0;
    }

    public boolean isTunnel() {
        return !member.isEmpty();
    }

    @Override
    public String toString() {
        return isTunnel() ? "member " + member : isSocket() ? host : host + ':' + port;
    }
}
