// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** The demonstration of the embedded store. */
package io.carillon.cli.demo;
