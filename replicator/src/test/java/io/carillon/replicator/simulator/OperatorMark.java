// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.simulator;

/** What a batch of {@link OperatorRun}s must reach, or it has proved nothing about it. */
enum OperatorMark {
    BOTH_HALVES_PRIMARY, LOSS_REPORTED, WAITING_NODE_DISCARDED, RUNNING_NODE_DISCARDED, BOOTSTRAPPED, BOOTSTRAP_REFUSED
}
