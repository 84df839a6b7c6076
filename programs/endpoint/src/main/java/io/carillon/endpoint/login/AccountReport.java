// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.login;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What the plugin for MySQL tells the endpoint, and no client, when the server has accepted a password.
 *
 * @param requiresSecureTransport the server has {@code require_secure_transport}, which its Unix socket satisfies for any client.
 * @param current digests by which a later report shows the account's current password. The server does not tell whether a client has
 *     used the retained one. Empty for a proxy user, since only its own login chooses the proxied account.
 * @param stored digests of all passwords that the account has.
 */
record AccountReport(boolean requiresSecureTransport, Set<String> current, Set<String> stored) {
    /** Behind the mark of further authentication data. */
    private static final byte[] MARK = "\1carillon".getBytes(StandardCharsets.US_ASCII);
    private static final int DIGEST_LENGTH = 16;
    private static final int REQUIRES_SECURE_TRANSPORT = 1;
    private static final int IS_PROXY = 2;
    private static final int RETAINS_PASSWORD = 4;

    /** Null where {@code payload} is another packet. It is not consumed. */
    static @Nullable AccountReport read(final ByteBuf payload) {
        final int at = payload.readerIndex();
        if (payload.readableBytes() < MARK.length + 1 + DIGEST_LENGTH
            || !Arrays.equals(ByteBufUtil.getBytes(payload, at, MARK.length), MARK)) {
            return null;
        }
        final int flags = payload.getUnsignedByte(at + MARK.length);
        // The digests are of both passwords, the current one and the retained one. A plugin of an earlier release sends only the first.
        final int sent = (flags & IS_PROXY) != 0 ? 0 : (payload.readableBytes() - MARK.length - 1) / DIGEST_LENGTH;
        final List<String> digests = IntStream.range(0, Math.min(sent, (flags & RETAINS_PASSWORD) != 0 ? 3 : 2))
            .mapToObj(nth -> ByteBufUtil.hexDump(payload, at + MARK.length + 1 + nth * DIGEST_LENGTH, DIGEST_LENGTH)).toList();
        return new AccountReport((flags & REQUIRES_SECURE_TRANSPORT) != 0, Set.copyOf(digests.subList(0, Math.min(digests.size(), 2))),
            Set.copyOf(digests));
    }
}
