// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

/** What client and server can, as bits of greeting and login. */
public final class Capability {
    /** Also what MariaDB's clients leave out to say that their extended bits count. */
    public static final int CLIENT_MYSQL = 1;
    public static final int FOUND_ROWS = 1 << 1;
    public static final int CONNECT_WITH_DB = 1 << 3;
    public static final int COMPRESS = 1 << 5;
    public static final int LOCAL_FILES = 1 << 7;
    public static final int PROTOCOL_41 = 1 << 9;
    public static final int SSL = 1 << 11;
    public static final int SECURE_CONNECTION = 1 << 15;
    public static final int MULTI_STATEMENTS = 1 << 16;
    public static final int MULTI_RESULTS = 1 << 17;
    public static final int PS_MULTI_RESULTS = 1 << 18;
    public static final int PLUGIN_AUTH = 1 << 19;
    public static final int CONNECT_ATTRS = 1 << 20;
    public static final int PLUGIN_AUTH_LENENC = 1 << 21;
    public static final int EXPIRED_PASSWORDS = 1 << 22;
    public static final int SESSION_TRACK = 1 << 23;
    public static final int DEPRECATE_EOF = 1 << 24;
    /** Only MySQL has it: see {@link QueryAttributes}. */
    public static final int QUERY_ATTRIBUTES = 1 << 27;
    /** MariaDB's extended bits. */
    private static final int EXTENDED_PROGRESS = 1;
    private static final int EXTENDED_BULK_OPERATIONS = 1 << 2;
    private static final int EXTENDED_METADATA = 1 << 3;

    /**
     * What clients are offered, where their first server has it too: the bits that the endpoint can follow and that every supported server
     * of that kind has, since a session may move to any of them.
     */
    public static final int OFFERED = (DEPRECATE_EOF << 1) - 1 | QUERY_ATTRIBUTES;
    public static final int EXTENDED_OFFERED = EXTENDED_PROGRESS | EXTENDED_BULK_OPERATIONS | EXTENDED_METADATA;
    /** The bits that no server gets from a client's login: unknown bits, and compression, which ends at the endpoint. */
    public static final int NOT_PASSED_ON = ~OFFERED | COMPRESS;

    private Capability() {
    }
}
