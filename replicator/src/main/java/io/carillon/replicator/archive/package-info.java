// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** The group's part of backups: which member archives, the marks of time, and how much of the log the archive still needs. */
package io.carillon.replicator.archive;
