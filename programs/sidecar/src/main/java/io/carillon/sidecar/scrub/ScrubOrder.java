// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.scrub;

import io.carillon.wsrep.Suspect;
import java.util.List;
import java.util.Map;

/**
 * What the sidecar tells the scrub's worker.
 *
 * @param members the name of each node that is to be compared, by its id. There are none unless the action is to work.
 * @param suspects new ones, each of which is told once.
 * @param retryMs how long to wait after a failure.
 */
public record ScrubOrder(Action action, Map<String, String> members, List<Suspect> suspects, boolean isRoundDue, int loadPercent,
    long retryMs) {
    public static final ScrubOrder PAUSE = new ScrubOrder(Action.PAUSE, Map.of(), List.of(), false, 1, 0);
    static final ScrubOrder EXIT = new ScrubOrder(Action.EXIT, Map.of(), List.of(), false, 1, 0);

    /** A worker that pauses has no connections, and keeps its place in the round. */
    public enum Action { WORK, PAUSE, EXIT }
}
