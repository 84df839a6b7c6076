// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import java.io.IOException;

/** What an earlier run has left is not known to be a state on the way to the target. The restore must begin again from a base. */
final class DataInDoubt extends IOException {
    DataInDoubt(final String reason) {
        super(reason);
    }

    /** The data is sound, but does not lead to the target. A standby may be the only copy of that state, so its data stays. */
    static IOException offCourse(final RestoreState state, final String reason) {
        return !state.isStandby ? new DataInDoubt(reason) : new RestoreHalt(reason + ". Take the standby's data as it is with "
            + "carillon restore --finish --as-is, or restore into an empty directory");
    }

    static IOException beyond(final RestoreState state, final long position, final long target) {
        return offCourse(state, "the data is already at seqno " + position + ", which is after the target " + target);
    }
}
