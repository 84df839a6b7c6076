// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.store;

import io.carillon.wsrep.file.WholeFile;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Directories of files: a copy of the data on its way to another node. */
final class StoreFiles {
    private StoreFiles() {
    }

    /** Removes a directory with all that is in it, if it is there. */
    static void delete(final Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> files = Files.walk(directory)) {
                for (final Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    /** Writes name, length and content of each file, then an empty name. */
    static void send(final Path directory, final DataOutputStream out) throws IOException {
        final List<Path> all;
        try (Stream<Path> files = Files.list(directory)) {
            all = files.toList();
        }
        for (final Path file : all) {
            out.writeUTF(file.getFileName().toString());
            out.writeLong(Files.size(file));
            Files.copy(file, out);
        }
        out.writeUTF("");
        out.flush();
    }

    /**
     * Makes a directory of what {@link #send} wrote, and brings it to the disk: the database takes its files for synced. Throws
     * if it is not complete.
     */
    static void receive(final DataInputStream in, final Path directory) throws IOException {
        delete(directory);
        Files.createDirectories(directory);
        for (String name = in.readUTF(); !name.isEmpty(); name = in.readUTF()) {
            final Path file = directory.resolve(name).normalize();
            if (!directory.equals(file.getParent())) {
                throw new IOException("a copy has no file of this name: " + name);
            }
            final long length = in.readLong();
            Files.copy(new Part(in, length), file);
            if (Files.size(file) != length) {
                throw new IOException(name + " ended after " + Files.size(file) + " of " + length + " bytes");
            }
            WholeFile.force(file);
        }
        WholeFile.force(directory);
    }

    /** The next bytes of a stream as a stream of its own. */
    private static final class Part extends InputStream {
        private final InputStream whole;
        private long left;

        Part(final InputStream whole, final long length) {
            this.whole = whole;
            left = length;
        }

        @Override
        public int read() throws IOException {
            return left-- > 0 ? whole.read() : -1;
        }

        @Override
        public int read(final byte[] into, final int offset, final int length) throws IOException {
            if (left <= 0) {
                return -1;
            }
            final int count = whole.read(into, offset, (int)Math.min(length, left));
            left -= Math.max(count, 0);
            return count;
        }
    }
}
