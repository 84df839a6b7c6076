// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.message;

/**
 * Which history a member's log is of. JOIN carries it, so that diverged members make no ring together (docs/internals/ring.md, section 12).
 *
 * @param name of the member, for people.
 * @param lineage of the newest configuration in its log.
 * @param stableSeqno the last seqno of its log that it knows to be stable.
 * @param leads whether it is in a primary ring that has more voters than former voters.
 */
public record Descent(String name, Lineage lineage, long stableSeqno, boolean leads) {
}
