// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** The tree of all commands of {@code carillon}, its help, and the pages that are made of that help. */
package io.carillon.cli;
