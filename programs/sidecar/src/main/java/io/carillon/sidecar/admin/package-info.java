// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** What a running member says of itself, and what it can be told: one service, asked over a socket or over HTTP. */
package io.carillon.sidecar.admin;
