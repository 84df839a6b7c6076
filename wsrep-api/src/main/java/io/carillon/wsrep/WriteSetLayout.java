// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

/** Layout of a write set, as docs/internals/formats.md gives it. Little-endian; offsets and lengths in bytes. */
public final class WriteSetLayout {
    public static final int MAGIC = 0x31535743;

    public static final int MAGIC_OFFSET = 0;
    public static final int FLAGS_OFFSET = 4;
    public static final int TRX_ID_OFFSET = 8;
    public static final int CONNECTION_ID_OFFSET = 16;
    public static final int LAST_SEEN_OFFSET = 24;
    public static final int PREVIOUS_SEQNO_OFFSET = 32;
    public static final int KEY_COUNT_OFFSET = 40;
    public static final int NAMES_LENGTH_OFFSET = 44;
    public static final int DATA_LENGTH_OFFSET = 48;
    public static final int ANNOTATION_LENGTH_OFFSET = 56;
    public static final int FRAGMENT_COUNT_OFFSET = 60;
    public static final int HEADER_LENGTH = 64;

    public static final int KEY_HASH_OFFSET = 0;
    public static final int KEY_META_OFFSET = 8;
    /** Zero in a key that is no probe. Probes come before all other keys. */
    public static final int KEY_QUESTION_OFFSET = 12;
    public static final int KEY_LENGTH = 16;

    public static final int KEY_TYPE_MASK = 0x3;
    public static final int KEY_DEPTH_SHIFT = 2;
    public static final int KEY_DEPTH_MASK = 0x3;
    public static final int KEY_TABLE_SHIFT = 4;
    /** Table number of a key whose table has no name in the write set. */
    public static final int NO_TABLE = 0xFFFFFFF;

    /** A probe's question has the low bits of the last seqno that does not count, and the weakest type of key that does. */
    public static final int PROBE_SEQNO_MASK = (1 << 26) - 1;
    public static final int PROBE_TYPE_SHIFT = 26;
    /** The origin's own write sets count, too. */
    public static final int PROBE_COUNTS_OWN = 1 << 28;
    /** It would not help to send the write set again. */
    public static final int PROBE_IS_FINAL = 1 << 29;
    /** It asks nothing. Its low bits are {@link WriteSetFlags#NOTES}. */
    public static final int PROBE_IS_NOTE = 1 << 30;
    public static final int PROBE = 1 << 31;
    /** A probe with this hash finds every write set. */
    public static final long ANY_KEY = 0;

    /** Every defined bit of the flags. */
    public static final int FLAGS_MASK = 0x3FF | WriteSetFlags.UNSHIELDED | WriteSetFlags.PLUGIN_KEYS | WriteSetFlags.MIXED_KEYS;

    /** At the start of a FRAGMENT payload: i64 call number, i32 fragment number, i32 reserved. */
    public static final int FRAGMENT_HEADER_LENGTH = 16;
    public static final int FRAGMENT_CALL_OFFSET = 0;
    public static final int FRAGMENT_NUMBER_OFFSET = 8;

    /** Sections longer than this travel as fragments. */
    public static final int INLINE_LENGTH_MAX = 256 << 10;

    /** Longest write set, sections included. */
    public static final long WRITE_SET_LENGTH_MAX = Integer.MAX_VALUE;

    /** What {@code repl.max_ws_size} counts beside the data, as Galera: a limit that was chosen there means the same here. */
    public static final int COUNTED_OVERHEAD = 192;
    public static final int COUNTED_KEY_LENGTH = 8;
    /** An application is given a write set's section of names if that has at most so many bytes. */
    public static final int NAMES_DELIVERED_MAX = 64 << 10;

    private WriteSetLayout() {
    }

    /** The meta word of a key. */
    public static int keyMeta(final KeyType type, final int depth, final int table) {
        return table << KEY_TABLE_SHIFT | depth << KEY_DEPTH_SHIFT | type.code();
    }
}
