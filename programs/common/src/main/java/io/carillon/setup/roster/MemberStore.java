// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.roster;

import io.carillon.setup.roster.RosterMessages.MemberRecord;
import io.carillon.setup.roster.RosterMessages.Roster;
import java.io.IOException;

/** Where a member keeps its record. Several threads and processes may use it at once. */
public interface MemberStore {
    /** A change may be computed more than once. It throws to leave the record as it is. */
    @FunctionalInterface
    interface Change<T> {
        T of(T before) throws IOException;
    }

    MemberRecord read() throws IOException;

    /** Changes the record atomically. The result is on the disk when it is returned. */
    MemberRecord update(Change<MemberRecord> change) throws IOException;

    default Roster roster() throws IOException {
        return read().getRoster();
    }

    default Roster updateRoster(final Change<Roster> change) throws IOException {
        return update(own -> own.toBuilder().setRoster(change.of(own.getRoster())).build()).getRoster();
    }
}
