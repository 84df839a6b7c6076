// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.backup;

/**
 * What a node that has {@code carillon.backup} knows of its archive. It tells the other members each second.
 *
 * @param keyId names the key with which this node would encrypt; empty: it has none.
 * @param fileError why this node cannot use its key file or its S3 file; empty: it can.
 * @param lagMs for how long the oldest seqno that the archive lacks has been stable on this node.
 * @param sinceMs when this node was given this place, in milliseconds since 1970.
 * @param news the latest that any archiver of this place has said.
 */
public record BackupState(BackupSettings settings, String keyId, String fileError, boolean isArchiver, long lagMs, long sinceMs,
    ArchiveNews news) {
}
