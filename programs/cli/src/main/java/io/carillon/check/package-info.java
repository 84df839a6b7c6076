// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** The program {@code carillon check}, an SQL client that compares the nodes of a cluster. See docs/internals/check.md. */
package io.carillon.check;
