// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.mysql.ipc;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a server shows of itself, as its provider reads it four times a second. A state that this server does not show counts as the one in
 * which it serves clients.
 *
 * @param known the bits that it shows.
 * @param set those of them that are so.
 */
public record ServerHealth(int known, int set) {
    private static final int ACCEPTS = 1;
    private static final int READY = 2;
    private static final int READ_ONLY = 4;
    private static final int REJECTS = 8;
    private static final int DONOR_REJECTS = 16;
    private static final int OFFLINE = 32;
    private static final int LEASED = 64;
    private static final int LEASE_DRAINS = 128;
    private static final int REPLICATES = 256;
    private static final int HAS_LEFT = 512;

    private static final Map<Integer, String> VARIABLES = new TreeMap<>(Map.of(ACCEPTS, "mysqld_server_started", READY, "wsrep_ready",
        READ_ONLY, "read_only", REJECTS, "wsrep_reject_queries", DONOR_REJECTS, "wsrep_sst_donor_rejects_queries"));

    /** Nothing is known of the server. */
    public static final ServerHealth UNKNOWN = new ServerHealth(0, 0);

    /** It takes connections: its start is over, and its stop has not begun. */
    public boolean accepts() {
        return isSetOrUnknown(ACCEPTS);
    }

    /** {@code wsrep_ready}. */
    public boolean isReady() {
        return isSetOrUnknown(READY);
    }

    /** The global {@code wsrep_on}. Without it the server commits the writes of new sessions, and sends them nowhere. */
    public boolean replicates() {
        return isSetOrUnknown(REPLICATES);
    }

    /** {@code read_only}. */
    public boolean isReadOnly() {
        return (known & set & READ_ONLY) != 0;
    }

    /** {@code wsrep_reject_queries}. */
    public boolean rejectsQueries() {
        return (known & set & REJECTS) != 0;
    }

    /** {@code wsrep_sst_donor_rejects_queries}: it rejects them while it is a donor. */
    public boolean rejectsQueriesAsDonor() {
        return (known & set & DONOR_REJECTS) != 0;
    }

    /** {@code offline_mode}, which only MySQL has: it admits no client but administrators. */
    public boolean isOffline() {
        return (known & set & OFFLINE) != 0;
    }

    /** {@code carillon alter} holds a lease on it. */
    public boolean isLeased() {
        return (known & set & LEASED) != 0;
    }

    /** That lease asks endpoints to send their clients to other servers. */
    public boolean isDrainedByLease() {
        return (known & set & LEASE_DRAINS) != 0;
    }

    /** It has left the cluster, as with inconsistent data, and does not come back without a restart. */
    public boolean hasLeft() {
        return (known & set & HAS_LEFT) != 0;
    }

    /** Names of the variables that this server does not show. */
    public List<String> hidden() {
        return VARIABLES.entrySet().stream().filter(variable -> (known & variable.getKey()) == 0).map(Map.Entry::getValue).toList();
    }

    private boolean isSetOrUnknown(final int bit) {
        return (known & bit) == 0 || (set & bit) != 0;
    }
}
