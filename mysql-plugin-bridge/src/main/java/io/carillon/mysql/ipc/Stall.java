// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.mysql.ipc;

/**
 * Why a server that has write sets has committed none for {@code carillon.stall_timeout}, as its provider has found out.
 *
 * @param seconds for which it has committed nothing.
 * @param client the connection of a client that is in the way; 0 if there is none.
 * @param waits who waits for whom, in whole sentences.
 */
public record Stall(Kind kind, long seconds, long client, String waits) {
    public static final Stall NONE = new Stall(Kind.NONE, 0, 0, "");

    /** The order is that of the frame NOTICES. */
    public enum Kind {
        NONE,
        /** One statement or transaction takes long. */
        WORKS,
        /** A write set waits for a backup's lock. */
        BACKUP,
        /** Nothing is done for the write set that is next. */
        WAITS,
        /** That has lasted long, and no client's end would help. */
        HANGS
    }

    public boolean failsHealthChecks() {
        return kind == Kind.WAITS || kind == Kind.HANGS;
    }
}
