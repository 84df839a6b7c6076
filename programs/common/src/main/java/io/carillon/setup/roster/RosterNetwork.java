// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.roster;

import io.carillon.setup.roster.RosterMessages.MemberRecord;
import io.carillon.setup.roster.RosterMessages.Place;
import io.carillon.setup.roster.RosterMessages.Reply;
import io.carillon.setup.roster.RosterMessages.Request;
import java.io.IOException;
import java.util.List;

/** How members and applicants reach each other. */
public interface RosterNetwork {
    /** Decides whether a request is sent to whoever has answered the call. It throws the reason why not. */
    @FunctionalInterface
    interface Judge {
        /** {@code saysRemoved}: the callee has said that the caller is removed, which proves nothing unless the callee is known. */
        void check(Identity callee, boolean saysRemoved) throws IOException;
    }

    Reply call(MemberRecord caller, Place place, Judge judge, Request request) throws IOException;

    /** Connects, and hangs up. */
    void probe(Place place) throws IOException;

    /** Runs the tasks side by side, and returns when all have ended. */
    void runAll(List<Runnable> tasks);
}
