// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.scrub;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.carillon.wsrep.Suspect;
import java.util.List;

/** What the scrub's worker, or a command on this machine, tells the sidecar. Each item is a request of its own at the admin socket. */
@JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME)
public sealed interface ScrubNews {
    /** The request at the admin socket. The item follows as JSON, and the answer is a {@link ScrubOrder}. */
    String REQUEST = "scrub ";

    /** The worker with that process id asks what to do. */
    record Poll(long pid, boolean isIdle) implements ScrubNews {
    }

    /** A difference was seen. */
    record Differs(KnownDifference difference) implements ScrubNews {
    }

    /** These nodes were compared in {@code suspect} from that time on, and each difference has been told. */
    record Compared(Suspect suspect, List<String> nodes, long beganMs) implements ScrubNews {
    }

    /**
     * A comparison of everything has ended, and each difference has been told.
     *
     * @param omission what could not be compared, and why; empty if all was.
     */
    record Round(List<String> nodes, long beganMs, boolean isEqual, String omission) implements ScrubNews {
    }

    /** The worker cannot go on for that reason; it can again if the reason is empty. */
    record Failure(String reason) implements ScrubNews {
    }

    /** A command has seen a difference, which the scrub is to confirm. */
    record Suspected(Suspect suspect) implements ScrubNews {
    }
}
