// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** The archiver: a child of one sidecar that copies its node's log into the place, and has bases taken and expired. */
package io.carillon.backup.archive;
