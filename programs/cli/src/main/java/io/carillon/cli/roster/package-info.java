// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** The commands that show and change the roster of a running cluster. */
package io.carillon.cli.roster;
