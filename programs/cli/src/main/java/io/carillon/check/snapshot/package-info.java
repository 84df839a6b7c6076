// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Snapshots at the same seqno on all nodes, and the retry of a step that could not finish in its snapshot. */
package io.carillon.check.snapshot;
