// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** The commands that back up, restore and undo. */
package io.carillon.cli.backup;
