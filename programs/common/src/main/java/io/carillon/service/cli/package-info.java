// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** What all commands share, whichever jar runs them: how they report errors, name a node, and write to a terminal. */
package io.carillon.service.cli;
