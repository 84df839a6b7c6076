// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** What the servers of a cluster were fed, as records. A node's log and the archive yield the same records. */
package io.carillon.backup.feed;
