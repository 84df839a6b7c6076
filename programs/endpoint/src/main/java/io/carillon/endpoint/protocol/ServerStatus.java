// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

/** Bits by which a server says, at the end of each result, how the session is. */
public final class ServerStatus {
    public static final int IN_TRANSACTION = 0x0001;
    public static final int AUTOCOMMIT = 0x0002;
    public static final int MORE_RESULTS = 0x0008;
    public static final int CURSOR_EXISTS = 0x0040;
    public static final int LAST_ROW_SENT = 0x0080;
    public static final int NO_BACKSLASH_ESCAPES = 0x0200;
    public static final int SESSION_STATE_CHANGED = 0x4000;
    /** Only MariaDB says it. */
    public static final int ANSI_QUOTES = 0x8000;
    /** No server's bit: the endpoint adds it for those who read a session's SQL. */
    public static final int OF_MYSQL = 0x10000;

    private ServerStatus() {
    }
}
