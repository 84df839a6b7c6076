// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** The sidecar's side of backups: the settings, the archiver's process, and what operators are told of the archive. */
package io.carillon.sidecar.backup;
