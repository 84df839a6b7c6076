// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** The commands that ask a node's sidecar at its admin socket, or explain its files and options. */
package io.carillon.cli.node;
