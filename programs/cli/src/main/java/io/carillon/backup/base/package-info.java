// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Takes a full copy of a running node's data with the server's own tool, and makes a data directory of such a base again. */
package io.carillon.backup.base;
