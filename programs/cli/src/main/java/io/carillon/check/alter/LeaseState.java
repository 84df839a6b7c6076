// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.alter;

import io.carillon.check.rows.TableName;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * A node's lease, as the status variable wsrep_lease shows it. The provider's side is native/base/lease.h.
 *
 * @param id of the command that holds it or held it last; 0 if none has.
 * @param leftMs 0 once it has expired.
 * @param change {@link TableChange#hash} of that command.
 */
public record LeaseState(long id, long leftMs, int flags, long change, TableName table) {
    static final int GUARDS = 1;
    static final int UNFINISHED = 2;
    static final int DRAINS = 4;
    static final int REBUILT = 8;
    static final TableName NO_TABLE = new TableName("", "");

    public static LeaseState parse(final String status) {
        if (status.isEmpty()) {
            return new LeaseState(0, 0, 0, 0, NO_TABLE);
        }
        final String[] words = status.split(" ", -1);
        return new LeaseState(Long.parseLong(words[0]), Long.parseLong(words[1]), Integer.parseInt(words[2]), Long.parseLong(words[3]),
            new TableName(name(words[4]), name(words[5])));
    }

    /** Tells whether the nodes may have different definitions of the table. */
    public boolean isUnfinished() {
        return has(UNFINISHED);
    }

    boolean has(final int flag) {
        return (flags & flag) != 0;
    }

    /** The request for this state. The provider ignores it unless its lease has the id {@code former}. */
    String request(final long former, final long connection) {
        return "lease " + former + " " + id + " " + leftMs + " " + flags + " " + connection + " " + change + " " + hex(table.database())
            + " " + hex(table.name());
    }

    static String hex(final String name) {
        return "x" + HexFormat.of().formatHex(name.getBytes(StandardCharsets.UTF_8));
    }

    private static String name(final String hex) {
        return new String(HexFormat.of().parseHex(hex.substring(1)), StandardCharsets.UTF_8);
    }
}
