// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.backup;

/**
 * What the sidecar writes to the archiver's standard input, at once and then each second.
 *
 * @param stored the last seqno that the group knows to be in this place; -1: none.
 * @param mayTakeBase whether this node's server is fit to be copied now.
 * @param product the server's kind and version.
 */
public record ArchiveOrder(BackupSettings settings, long stored, boolean mayTakeBase, boolean isLogEncrypted, String product) {
}
