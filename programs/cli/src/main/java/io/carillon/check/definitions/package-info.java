// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Compares accounts, and the definitions of everything but tables. */
package io.carillon.check.definitions;
