// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Times and durations as people type them. */
package io.carillon.backup.time;
