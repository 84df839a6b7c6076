// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** The settings and secrets of a node, for {@code carillon init}, {@code carillon run} and {@code ./quickstart} alike. */
package io.carillon.setup.recipe;
