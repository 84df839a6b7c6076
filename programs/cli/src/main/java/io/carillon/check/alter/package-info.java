// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** The course of {@code carillon alter}, which changes a table node after node. See docs/internals/alter.md. */
package io.carillon.check.alter;
