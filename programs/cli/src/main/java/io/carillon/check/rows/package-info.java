// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Compares tables: their definitions, and their rows in chunks. */
package io.carillon.check.rows;
