// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/**
 * What a server reports of a write set that it could not apply.
 *
 * @param hash the hash of the error alone, without the warnings before it.
 * @param error the server's text.
 */
record ApplyResult(long hash, String error) {
    /** MariaDB lists all conditions of its thread, oldest first, and ends each one with this text. */
    private static final Pattern END_OF_CONDITION = Pattern.compile(" Error_code: (\\d{1,9});");

    /** Only the last condition counts, because the warnings before it depend on the settings and the history of the server's thread. */
    static ApplyResult of(final long reportedHash, final String error) {
        long hash = reportedHash;
        final Matcher end = END_OF_CONDITION.matcher(error);
        for (int start = 0; end.find(); start = end.end()) {
            hash = hashOf(Long.parseLong(end.group(1)), error.substring(start, end.start()).strip());
        }
        // MariaDB ends its text with a zero, which must not reach status and the health checks.
        return new ApplyResult(hash, error.replace("\0", ""));
    }

    /** The highest bit tells an error from the other results. */
    private static long hashOf(final long code, final String message) {
        final CRC32C checksum = new CRC32C();
        checksum.update(message.getBytes(StandardCharsets.UTF_8));
        return Long.MIN_VALUE | code << Integer.SIZE | checksum.getValue();
    }
}
