// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.simulator;

/** Rare paths of an {@link OldStateRun}. A batch of seeds must reach each of them. */
enum OldStateMark {
    AWAITED, EMPTY_VOTERS, STALE_VOTERS, DIVERGED,
    DIVERGENCE_SEEN, STABLE_SAVED, TAIL_SAVED, LOSSY_FOUNDING, SERVER_AHEAD,
    STRANGER_REFUSED, CLONE_REFUSED, FORCED, WRITES_LOST
}
