// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Proves by a restore that a backup works. */
package io.carillon.backup.verify;
