// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Leads a command's SQL connection from this node to the server of any member, so that the command needs no password. */
package io.carillon.sidecar.tunnel;
