// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.binlog;

/** The codes by which an {@link EventHeader} names the type of its event. */
final class EventType {
    static final int QUERY = 2;
    static final int FORMAT_DESCRIPTION = 15;
    static final int XID = 16;
    static final int TABLE_MAP = 19;
    static final int WRITE_ROWS = 23;
    static final int UPDATE_ROWS = 24;
    static final int DELETE_ROWS = 25;
    static final int IGNORABLE = 28;
    /** MySQL's versions of these three have further data before the columns. */
    static final int WRITE_ROWS_2 = 30;
    static final int UPDATE_ROWS_2 = 31;
    static final int DELETE_ROWS_2 = 32;
    /** Also the annotations of the plugin for MySQL. */
    static final int ANNOTATE_ROWS = 160;
    static final int GTID = 162;
    /** MariaDB writes these four with log_bin_compress. */
    static final int QUERY_COMPRESSED = 165;
    static final int WRITE_ROWS_COMPRESSED = 166;
    static final int UPDATE_ROWS_COMPRESSED = 167;
    static final int DELETE_ROWS_COMPRESSED = 168;

    private EventType() {
    }
}
