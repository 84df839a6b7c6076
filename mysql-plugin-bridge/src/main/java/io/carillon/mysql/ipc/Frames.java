// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.mysql.ipc;

/** Constants of the frames between provider and sidecar. The tables are in docs/internals/formats.md; a test compares both. */
public final class Frames {
    /** Version of the protocol that HELLO names. */
    public static final int PROTOCOL = 2;

    /** Bytes of the frame header. */
    public static final int HEADER_LENGTH = 16;
    /** Largest frame, header included, bytes. */
    public static final int FRAME_LENGTH_MAX = 1 << 20;
    /** Largest part of a write set in one frame, bytes. */
    public static final int PART_LENGTH_MAX = 256 << 10;
    /** Feed bytes that a provider may have unconsumed. */
    public static final long FEED_CREDIT = 32L << 20;

    /** Header: u32 length of the whole frame. */
    public static final int LENGTH_OFFSET = 0;
    /** Header: u16 type. */
    public static final int TYPE_OFFSET = 4;
    /** Header: u16 flags. */
    public static final int FLAGS_OFFSET = 6;
    /** Header: u64 call number. */
    public static final int ID_OFFSET = 8;

    public static final int HELLO = 1;
    public static final int WELCOME = 2;
    public static final int CONNECT = 3;
    public static final int DISCONNECT = 4;
    public static final int RESULT = 5;
    public static final int LOG = 6;
    public static final int OPTION_SET = 7;
    public static final int STATUS = 8;
    public static final int STATUS_REPLY = 9;
    public static final int PROGRESS = 10;
    public static final int PEER = 11;
    public static final int PEER_ANSWER = 12;
    public static final int STATUS_RESET = 13;
    public static final int HEALTH = 14;
    public static final int SERVER = 15;
    public static final int GTID_DOMAIN = 16;
    public static final int RELEASED_WANTED = 17;
    public static final int OPTIONS_CHANGED = 18;
    public static final int OPTIONS_TAKEN = 19;

    public static final int CERTIFY = 20;
    public static final int WS_FRAGMENT = 21;
    public static final int FRAGMENT_DONE = 22;
    public static final int REJECTED = 23;
    public static final int POST = 24;
    public static final int WITHDRAW = 25;
    public static final int REVOKE = 26;
    public static final int LOST = 27;

    public static final int VERDICT = 40;
    public static final int WRITE_SET = 41;
    public static final int WRITE_SET_PART = 42;
    public static final int VIEW = 43;
    public static final int STATE_REQUEST = 44;
    public static final int DONATE = 45;
    public static final int SYNCED = 46;
    public static final int STATE = 47;
    public static final int FINAL = 48;
    public static final int INCONSISTENT = 49;
    public static final int SKIP = 50;
    public static final int AHEAD = 51;
    public static final int AHEAD_DROPPED = 52;

    public static final int SYNC_POINT = 60;
    public static final int SST_REQUEST = 61;
    public static final int SST_RECEIVED = 62;
    public static final int SST_SENT = 63;
    public static final int DESYNC = 64;
    public static final int VOTE = 65;
    public static final int LONG_DDL = 68;
    public static final int DDL_IN_GROUP = 69;
    public static final int NOTICES = 70;
    public static final int SUCCESS_AGREED = 71;
    public static final int SUSPECTS = 72;
    public static final int FACTS = 73;
    public static final int FACTS_OF_OTHERS = 74;
    public static final int DDL_FAILED = 75;
    public static final int ALTERED = 76;
    public static final int OUTCOME = 77;
    public static final int OUTCOME_WANTED = 78;
    public static final int ROOM = 90;
    public static final int RETRY = 91;
    public static final int TAKEOVER = 92;
    public static final int RUNS_EVENTS = 93;
    public static final int LEASE = 94;
    public static final int LOCK = 95;
    public static final int UNLOCK = 96;
    public static final int LOCKS_KNOWN = 97;
    public static final int LOCKS_LOST = 98;

    /** HELLO flag: the server was asked for its request, and waits for a snapshot. */
    public static final int HELLO_AWAITS_SNAPSHOT = 1;
    /** HELLO flag: the server was asked for a snapshot, and no sidecar has confirmed that it heard of its end. */
    public static final int HELLO_GIVES_SNAPSHOT = 2;
    /** From here on HELLO's flags have the mark of the request for that snapshot, 0 for unknown. */
    public static final int HELLO_MARK_SHIFT = 2;
    /** WELCOME flags that every sidecar since 1.0.0 has. A provider of 1.0.0 sends some frames only to a sidecar with these. */
    public static final int WELCOME_REQUIRED = 0x1e97;
    /** WELCOME flag: the node encrypts its log. */
    public static final int WELCOME_ENCRYPTS_LOG = 256;
    /** WELCOME flag: the sidecar knows OUTCOME and OUTCOME_WANTED, and skips no write set. */
    public static final int WELCOME_TAKES_OUTCOMES = 8192;
    /** WELCOME flag: the sidecar takes a stall at the end of NOTICES. */
    public static final int WELCOME_TAKES_STALLS = 16384;
    /** WELCOME flag: the sidecar knows LEASE, LOCK and UNLOCK. */
    public static final int WELCOME_TAKES_LOCKS = 32768;
    /** SERVER flags that every provider since 1.0.0 has: it knows RELEASED_WANTED and OPTIONS_CHANGED. */
    public static final int SERVER_REQUIRED = 3;
    /** SERVER flag: the provider knows DDL_IN_GROUP, and names in WRITE_SET. */
    public static final int SERVER_TAKES_DDL = 4;
    /** SERVER flag: the provider knows versions at the end of VIEW. */
    public static final int SERVER_TAKES_VERSIONS = 8;
    /** SERVER flag: the provider sends OUTCOME. */
    public static final int SERVER_REPORTS_OUTCOMES = 16;
    /** SERVER flag: the provider knows ROOM. */
    public static final int SERVER_TAKES_ROOM = 128;
    /** SERVER flag: the provider knows TAKEOVER and RUNS_EVENTS. */
    public static final int SERVER_TAKES_TAKEOVER = 256;
    /** SERVER flag: the provider knows LOCKS_KNOWN and LOCKS_LOST, and wants the names of write sets. */
    public static final int SERVER_TAKES_LOCKS = 512;
    /** VERDICT flag: the write set has failed only by a probe, and may be sent again. */
    public static final int VERDICT_OUTDATED = 1;
    /** CONNECT flag: the connection broke, and the server takes itself for a member still. */
    public static final int CONNECT_AGAIN = 1;
    /** Of a DISCONNECT: the server cannot go on, and has dropped what it was given and had not committed. */
    public static final int DISCONNECT_GIVES_UP = 1;
    /** REJECTED flag: it was lost with its connection, or with the sidecar that had it, and may be sent again. */
    public static final int REJECTED_LOST = 1;
    /** INCONSISTENT flag: the node was evicted, and its data is the group's. */
    public static final int INCONSISTENT_EVICTED = 1;
    /** LOST flag: further keys of the transaction that the next LOST names. */
    public static final int LOST_KEYS = 1;
    /** WRITE_SET flag: its data came before it, as AHEAD. */
    public static final int WRITE_SET_AHEAD = 1;
    /** WRITE_SET flag: the write set's section of names stands before its data. */
    public static final int WRITE_SET_NAMES = 2;
    /** VIEW flag: {@code connected_cb} is called with it first. */
    public static final int VIEW_CONNECTED = 1;
    /** VIEW flag: {@code view_cb} is not called. */
    public static final int VIEW_NOT_CHANGED = 2;
    /** VIEW flag: takes no place in the order. */
    public static final int VIEW_SYNTHETIC = 4;
    /** VIEW flag: it has both stock MySQL and other servers. */
    public static final int VIEW_MIXED = 8;
    /** VIEW flag: it ends with the oldest and the newest version of its stock MySQL servers. */
    public static final int VIEW_HAS_VERSIONS = 16;

    /** Capabilities told with every view: those of Galera 4, bits of the wsrep API. */
    public static final int CAPABILITIES = 0x2d17f;

    private Frames() {
    }
}
