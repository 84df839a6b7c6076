// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.scrub;

import io.carillon.wsrep.file.WholeFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link ScrubRecord} in the state directory. Its loss costs only a round, so nothing is forced to the disk. */
final class RecordFile {
    private static final Logger LOG = LoggerFactory.getLogger(RecordFile.class);

    private final Path file;

    RecordFile(final Path stateDirectory) {
        file = stateDirectory.resolve("scrub.json");
    }

    /** An empty record if the file is missing, unreadable, or of another cluster. */
    ScrubRecord read(final String cluster) {
        try {
            if (Files.exists(file)) {
                final ScrubRecord record = ScrubJson.read(Files.readString(file), ScrubRecord.class);
                if (record.cluster().equals(cluster)) {
                    return record;
                }
            }
        } catch (final IOException e) {
            LOG.info("{} cannot be read, so this node learns the scrub's results from the others: {}", file, e.getMessage());
        }
        return ScrubRecord.empty(cluster);
    }

    void write(final ScrubRecord record) {
        try {
            WholeFile.plain(file).replace((ScrubJson.write(record) + "\n").getBytes(StandardCharsets.UTF_8), false);
        } catch (final IOException e) {
            LOG.info("{} cannot be written, so only the other nodes keep the scrub's results: {}", file, e.toString());
        }
    }
}
