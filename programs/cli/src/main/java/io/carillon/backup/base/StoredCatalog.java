// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import io.carillon.backup.repository.BaseFacts;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** The catalog of its node that an unpacked base has. The file stays until the base is compared, and so before anything is applied. */
public final class StoredCatalog {
    private final Path data;
    private final boolean isClone;
    private final Path file;

    public StoredCatalog(final Path data, final BaseFacts base) throws IOException {
        this.data = data;
        isClone = BaseFormat.named(base.format()) == BaseFormat.CLONE;
        file = data.resolve(isClone ? DictionaryCatalog.STORED_AS : FileCatalog.STORED_AS);
    }

    public boolean exists() {
        return Files.exists(file);
    }

    /** {@code server} has started on the data, and has applied nothing. */
    public void requireEqual(final Server server) throws IOException {
        final String stored = new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        try {
            if (isClone) {
                DictionaryCatalog.of(server).requireEqual(stored.lines());
            } else {
                FileCatalog.of(data.toRealPath(), server).requireEqual(FileCatalog.objectsOf(stored));
            }
        } catch (final StepFailure failure) {
            throw new IOException("the catalog of the restored base cannot be read: " + failure.reason(), failure);
        }
    }

    public void remove() throws IOException {
        Files.deleteIfExists(file);
    }
}
