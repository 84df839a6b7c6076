// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** The command lines of the services that run from the sidecar's jar. */
package io.carillon.sidecar.cli;
