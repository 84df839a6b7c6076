// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin;

/** How a node's database server is, as its sidecar sees it. */
public enum ServerCondition {
    /** The member is an arbitrator. */
    NONE,
    /** It is not connected to its sidecar. */
    ABSENT,
    HUNG,
    /** It starts or stops. */
    STARTING,
    /** The global {@code wsrep_on} is off. */
    UNREPLICATED,
    /** MySQL's {@code offline_mode}. */
    OFFLINE,
    /** {@code wsrep_reject_queries}, or {@code wsrep_sst_donor_rejects_queries} while it is a donor. */
    REJECTING,
    READ_ONLY,
    RUNNING
}
