// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** The processes of a server's sidecar and of an arbitrator, from configuration to end. */
package io.carillon.sidecar.process;
