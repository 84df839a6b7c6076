// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Reads the log of a running node from another process, as the records that its server was fed. */
package io.carillon.backup.log;
