// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.login;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * What the plugin for MySQL tells the endpoint, and no client, when the server has accepted a password.
 *
 * @param requiresSecureTransport the server has {@code require_secure_transport}, which its Unix socket satisfies for any client.
 * @param digest of the passwords that the account stores; null for a proxy user, since only its own login chooses the proxied account.
 */
record AccountReport(boolean requiresSecureTransport, byte @Nullable [] digest) {
    /** Behind the mark of further authentication data. */
    private static final byte[] MARK = "\1carillon".getBytes(StandardCharsets.US_ASCII);
    private static final int DIGEST_LENGTH = 16;
    private static final int REQUIRES_SECURE_TRANSPORT = 1;
    private static final int IS_PROXY = 2;

    /** Null where {@code payload} is another packet. It is not consumed. */
    static @Nullable AccountReport read(final ByteBuf payload) {
        final int at = payload.readerIndex();
        if (payload.readableBytes() < MARK.length + 1 + DIGEST_LENGTH
            || !Arrays.equals(ByteBufUtil.getBytes(payload, at, MARK.length), MARK)) {
            return null;
        }
        final int flags = payload.getUnsignedByte(at + MARK.length);
        return new AccountReport((flags & REQUIRES_SECURE_TRANSPORT) != 0,
            (flags & IS_PROXY) != 0 ? null : ByteBufUtil.getBytes(payload, at + MARK.length + 1, DIGEST_LENGTH));
    }
}
