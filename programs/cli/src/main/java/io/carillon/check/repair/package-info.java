// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** {@code carillon repair}: makes the nodes equal, by rows where it can, and else by a snapshot (docs/internals/repair.md). */
package io.carillon.check.repair;
