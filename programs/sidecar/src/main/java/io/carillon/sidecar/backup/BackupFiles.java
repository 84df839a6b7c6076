// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.backup;

import io.carillon.certification.log.LogKey;
import io.carillon.certification.log.LogKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;

/**
 * What a node finds in its key file and its S3 file. Every node looks, since a mistake would otherwise show only when that node takes over.
 *
 * @param keyIds the newest key comes last.
 * @param error why a file cannot be used; empty: both can.
 */
record BackupFiles(List<String> keyIds, String error) {
    static final BackupFiles NONE = new BackupFiles(List.of(), "");

    static BackupFiles read(final BackupSettings settings) {
        try {
            final List<LogKey> keys = settings.keyFile().isEmpty() ? List.of() : LogKeys.read(Path.of(settings.keyFile()));
            final boolean lacksS3File = settings.isBucket() && !settings.s3File().isEmpty()
                && !Files.isReadable(Path.of(settings.s3File()));
            return new BackupFiles(keys.stream().map(LogKey::toString).toList(),
                lacksS3File ? "the S3 file " + settings.s3File() + " is missing, or the server's user may not read it" : "");
        } catch (final IOException | InvalidPathException e) {
            return new BackupFiles(List.of(), String.valueOf(e.getMessage()));
        }
    }

    String newestKeyId() {
        return keyIds.isEmpty() ? "" : keyIds.getLast();
    }
}
