// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

/**
 * What the order says so far of long DDL statements. Each field is a seqno, or -1.
 *
 * @param held some server has opened this statement, and the group has not released it: write sets that may not pass it are held back.
 * @param released the clients of statements up to this one may have their answer.
 * @param unanswered the client of this statement has had no answer, so a causal read need not wait for the statement.
 */
public record DdlInGroup(long held, long released, long unanswered) {
    public static final DdlInGroup NONE = new DdlInGroup(-1, -1, -1);
}
