// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Decides when, and on which node, the scrub compares the nodes, and keeps what it has found (docs/internals/scrub.md). */
package io.carillon.sidecar.scrub;
