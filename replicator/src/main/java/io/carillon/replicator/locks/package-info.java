// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Named locks across the cluster: docs/internals/locks.md. */
package io.carillon.replicator.locks;
