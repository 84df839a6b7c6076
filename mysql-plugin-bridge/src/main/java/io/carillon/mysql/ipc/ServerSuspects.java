// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.mysql.ipc;

import io.carillon.wsrep.Suspect;
import java.util.ArrayList;
import java.util.List;

/**
 * The frame SUSPECTS: what the scrub needs from the server's process.
 *
 * @param sqlSocket the path at which the server takes clients, which may be relative to its data directory; empty if it has none.
 * @param suspects what the server's DDL and unreplicated writes have named since the last such frame.
 */
public record ServerSuspects(String sqlSocket, List<Suspect> suspects) {
    static ServerSuspects read(final FrameReader frame) throws FrameFormatException {
        final String sqlSocket = frame.str();
        final List<Suspect> suspects = new ArrayList<>();
        while (frame.remaining() > 0) {
            final boolean isWrite = frame.u8() != 0;
            suspects.add(Suspect.of(frame.str(), frame.str(), isWrite));
        }
        return new ServerSuspects(sqlSocket, suspects);
    }
}
