// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.mysql.ipc;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The frame NOTICES: what only the server's process knows, and status or the choice of the writer needs.
 *
 * @param interruptedAlter the table whose change {@code carillon alter} has not finished; empty if there is none.
 * @param protectionsOff the consequence of each protection that is off, by the protection's name.
 * @param lockHolder the connection that holds the lock; 0 if the holder is no client.
 */
public record ServerNotices(String interruptedAlter, Map<String, String> protectionsOff, Replica replica, Lock lock, long lockHolder,
    Stall stall) {
    public static final ServerNotices NONE = new ServerNotices("", Map.of(), Replica.NONE, Lock.NONE, 0, Stall.NONE);

    /** The state of the server's replication channels. The order is the frame's. */
    public enum Replica { NONE, STANDBY, RUNNING, CONNECTING, STOPPED }

    /** How a backup makes writes wait. The order is the frame's. */
    public enum Lock {
        NONE,
        /** Writes wait for a metadata lock, before they are replicated. */
        METADATA,
        /** The server has paused its provider, so writes wait after they are replicated. */
        PAUSE,
        /** A metadata lock that writes of another node would break. */
        FRAGILE,
        /** The pause of {@code carillon alter}. */
        ALTER
    }

    static ServerNotices read(final FrameReader frame) throws FrameFormatException {
        final String interruptedAlter = frame.str();
        final Map<String, String> protectionsOff = protections(frame.str().lines().toList());
        final Replica replica = constant(Replica.values(), frame.u8());
        final Lock lock = constant(Lock.values(), frame.u8());
        final long lockHolder = frame.u32();
        if (frame.remaining() == 0) {
            protectionsOff.put("row_locks", "The server still runs the provider of release 1.0.0. So its reads can be stale, and no lock"
                + " holds between it and other nodes. Restart the server.");
            return new ServerNotices(interruptedAlter, protectionsOff, replica, lock, lockHolder, Stall.NONE);
        }
        final Stall stall = new Stall(constant(Stall.Kind.values(), frame.u8()), frame.u32(), frame.u32(), frame.str());
        frame.end();
        return new ServerNotices(interruptedAlter, protectionsOff, replica, lock, lockHolder, stall);
    }

    private static Map<String, String> protections(final List<String> lines) throws FrameFormatException {
        final Map<String, String> consequences = new TreeMap<>();
        for (final String line : lines) {
            final int tab = line.indexOf('\t');
            if (tab <= 0) {
                throw new FrameFormatException("NOTICES has a protection without a name: " + FrameReader.printable(line));
            }
            consequences.put(line.substring(0, tab), line.substring(tab + 1));
        }
        return consequences;
    }

    private static <T> T constant(final T[] constants, final int number) throws FrameFormatException {
        if (number >= constants.length) {
            throw new FrameFormatException("NOTICES has the unknown state " + number);
        }
        return constants[number];
    }
}
