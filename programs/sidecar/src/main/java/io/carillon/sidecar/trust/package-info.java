// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** How a sidecar or an arbitrator uses its roster, and what it says of links and snapshots that are not protected. */
package io.carillon.sidecar.trust;
