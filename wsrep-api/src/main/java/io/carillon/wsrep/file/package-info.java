// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Replaces small files in one step. */
package io.carillon.wsrep.file;
