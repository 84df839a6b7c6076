// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.backup;

import io.carillon.wsrep.file.WholeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a node remembers of its archive over a restart, when the store may be away. A node that lacks the file keeps all of its log until
 * an archiver has listed the place, so nothing is forced to the disk.
 *
 * @param markIndex where the log has the mark that tells the archive's end.
 */
record BackupMemory(String place, String history, long sinceMs, long markIndex, ArchiveNews news) {
    static final BackupMemory NONE = new BackupMemory("", "", 0, 0, ArchiveNews.NONE);

    private static final Logger LOG = LoggerFactory.getLogger(BackupMemory.class);
    private static final String FILE = "backup.json";

    static BackupMemory read(final Path stateDirectory) {
        final Path file = stateDirectory.resolve(FILE);
        try {
            return Files.exists(file) ? BackupJson.read(Files.readString(file), BackupMemory.class) : NONE;
        } catch (final IOException e) {
            LOG.info("{} cannot be read, so this node learns the archive's end from the archiver: {}", file, e.getMessage());
            return NONE;
        }
    }

    void write(final Path stateDirectory) {
        try {
            WholeFile.plain(stateDirectory.resolve(FILE)).replace((BackupJson.write(this) + "\n").getBytes(StandardCharsets.UTF_8), false);
        } catch (final IOException e) {
            LOG.debug("after a restart this node learns the archive's end from the archiver", e);
        }
    }

    BackupMemory with(final long index, final ArchiveNews latest) {
        return new BackupMemory(place, history, sinceMs, index, latest);
    }
}
