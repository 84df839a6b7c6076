// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** A node's state and its server's data directory: what of the state is kept there, and whether the two still belong together. */
package io.carillon.sidecar.state;
