// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** What a node keeps when acknowledged commits may be lost: their write sets as binary logs, and a report that an operator confirms. */
package io.carillon.replicator.loss;
