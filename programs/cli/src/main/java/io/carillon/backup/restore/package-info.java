// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Restores and standbys: a lone server starts on a base, and is fed from the archive in place of a sidecar. */
package io.carillon.backup.restore;
