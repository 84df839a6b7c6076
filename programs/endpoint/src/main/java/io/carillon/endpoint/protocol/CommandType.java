// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

/** The first byte of a client's packet. */
public final class CommandType {
    public static final int QUIT = 0x01;
    public static final int INIT_DB = 0x02;
    public static final int QUERY = 0x03;
    public static final int FIELD_LIST = 0x04;
    public static final int CREATE_DB = 0x05;
    public static final int DROP_DB = 0x06;
    public static final int REFRESH = 0x07;
    public static final int STATISTICS = 0x09;
    public static final int PROCESS_INFO = 0x0A;
    public static final int PROCESS_KILL = 0x0C;
    public static final int DEBUG = 0x0D;
    public static final int PING = 0x0E;
    public static final int CHANGE_USER = 0x11;
    public static final int BINLOG_DUMP = 0x12;
    public static final int TABLE_DUMP = 0x13;
    public static final int REGISTER_SLAVE = 0x15;
    public static final int STMT_PREPARE = 0x16;
    public static final int STMT_EXECUTE = 0x17;
    public static final int STMT_SEND_LONG_DATA = 0x18;
    public static final int STMT_CLOSE = 0x19;
    public static final int STMT_RESET = 0x1A;
    public static final int SET_OPTION = 0x1B;
    public static final int STMT_FETCH = 0x1C;
    public static final int BINLOG_DUMP_GTID = 0x1E;
    public static final int RESET_CONNECTION = 0x1F;
    public static final int CLONE = 0x20;
    public static final int GROUP_REPLICATION_STREAM = 0x21;
    public static final int STMT_BULK_EXECUTE = 0xFA;
    /** For {@link #STMT_EXECUTE}: the statement that was prepared last. */
    public static final int LAST_PREPARED = -1;

    private CommandType() {
    }

    /** Tells whether a server answers it at all. */
    public static boolean isAnswered(final int type) {
        return type != QUIT && type != STMT_CLOSE && type != STMT_SEND_LONG_DATA;
    }

    /** Tells whether it is a replica's, whose answer never ends. */
    public static boolean readsBinaryLog(final int type) {
        return type == BINLOG_DUMP || type == BINLOG_DUMP_GTID;
    }

    /** Tells whether MySQL speaks another protocol on the connection from this command on. */
    public static boolean leavesProtocol(final int type) {
        return type == CLONE || type == GROUP_REPLICATION_STREAM;
    }

    /** Tells whether it names a prepared statement, in the four bytes behind the type. */
    public static boolean namesStatement(final int type) {
        return type >= STMT_EXECUTE && type <= STMT_RESET || type == STMT_FETCH || type == STMT_BULK_EXECUTE;
    }
}
