// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator;

import io.carillon.replicator.members.AddressPlan;
import java.util.List;

/**
 * What {@code carillon address} asks its sidecar, twenty times a second.
 *
 * @param number grows from question to question, also over a restart of the asker.
 * @param releasedAfter if the writer address is not on the machine: the number of the last question whose answer the asker has acted on,
 *     or of its start; else {@link Long#MIN_VALUE}.
 */
public record AddressQuestion(long number, AddressPlan plan, long releasedAfter) {
    /** Hears the answer on the engine's thread. */
    public interface Answer {
        /** By slot: as {@link io.carillon.replicator.members.AddressLease#answered} takes it. */
        void assigned(List<Long> assignedNs);

        /** This node holds no address, for a reason that an operator may want to know. */
        void refused(String why);
    }
}
