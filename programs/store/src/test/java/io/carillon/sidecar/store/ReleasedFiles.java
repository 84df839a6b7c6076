// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Directories of nodes as a released version left them ({@code src/test/resources/released/README.md}). */
final class ReleasedFiles {
    private static final Path RELEASED = Path.of("src/test/resources/released");
    private static final int BLOCK_LENGTH = 4096;

    private ReleasedFiles() {
    }

    /** Copies those of archive {@code name} to {@code directory}. Blocks of zeros become holes, as in files that were preallocated. */
    static void unpack(final String name, final Path directory) throws IOException {
        final byte[] block = new byte[BLOCK_LENGTH];
        final byte[] zeros = new byte[BLOCK_LENGTH];
        try (ZipInputStream in = new ZipInputStream(new GZIPInputStream(Files.newInputStream(RELEASED.resolve(name))))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                final Path file = directory.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
                    long length = 0;
                    for (int read = in.readNBytes(block, 0, BLOCK_LENGTH); read > 0; read = in.readNBytes(block, 0, BLOCK_LENGTH)) {
                        if (!Arrays.equals(block, 0, read, zeros, 0, read)) {
                            out.seek(length);
                            out.write(block, 0, read);
                        }
                        length += read;
                    }
                    out.setLength(length);
                }
            }
        }
    }
}
