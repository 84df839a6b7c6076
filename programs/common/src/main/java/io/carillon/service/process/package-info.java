// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** What a process finds on its machine: systemd, other programs, the nodes' state directories, and the server's configuration. */
package io.carillon.service.process;
