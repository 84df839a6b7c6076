// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The position that {@code mariadb-backup} writes into a file of the copy. */
record GaleraInfo(UUID history, long seqno) {
    /** The file's names in series 10 and 11. */
    static final List<String> FILES = List.of("xtrabackup_galera_info", "mariadb_backup_galera_info");
    private static final Pattern POSITION = Pattern.compile("(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}):(\\d{1,18})\\b");

    static GaleraInfo parse(final String text) throws IOException {
        final Matcher position = POSITION.matcher(text);
        if (!position.lookingAt()) {
            throw new IOException("mariadb-backup has not recorded the position of its copy, but '" + text.strip() + "'");
        }
        return new GaleraInfo(UUID.fromString(position.group(1)), Long.parseLong(position.group(2)));
    }
}
