// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** The commands that make a machine a member of a cluster: {@code init}, {@code join} and {@code secure}. */
package io.carillon.cli.setup;
