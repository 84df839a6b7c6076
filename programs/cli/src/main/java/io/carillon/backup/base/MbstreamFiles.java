// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Follows a stream of {@code mariadb-backup}, and so knows without a disk which files it leaves when it is unpacked and prepared. */
final class MbstreamFiles {
    private static final String TABLESPACE = ".ibd";
    /** For a tablespace that DDL has touched meanwhile, the tool sends a file with one of these endings. */
    private static final String DROPPED = ".del";
    private static final String RENAMED = ".ren";
    private static final String MADE = ".new";

    /** The value of each file in the catalog, or the new name that it holds. */
    private final NavigableMap<String, String> files = new TreeMap<>();
    private final Map<String, ByteArrayOutputStream> open = new HashMap<>();
    private String catalogOfSource = "";
    private @Nullable String fault;

    private static String plain(final String path) {
        return path.startsWith("./") ? path.substring(2) : path;
    }

    /** Takes the next bytes of a file. Only those of small files are kept. */
    void write(final String named, final byte[] bytes) {
        if (FileCatalog.isDefinition(named) || named.endsWith(RENAMED)) {
            open.computeIfAbsent(plain(named), _ -> new ByteArrayOutputStream()).writeBytes(bytes);
        }
    }

    /** The file that is being sent may replace one of its name. */
    void rewrite(final String named) {
        files.remove(plain(named));
    }

    void end(final String named) {
        final String path = plain(named);
        final ByteArrayOutputStream written = open.remove(path);
        final byte[] content = written == null ? new byte[0] : written.toByteArray();
        if (path.equals(FileCatalog.STORED_AS)) {
            catalogOfSource = new String(content, StandardCharsets.UTF_8);
        }
        final String value = path.endsWith(RENAMED) ? new String(content, StandardCharsets.UTF_8)
            : FileCatalog.isDefinition(path) ? FileCatalog.valueOf(path, content) : FileCatalog.ROWS;
        if (files.put(path, value) != null) {
            fault = "it has " + path + " twice, so it cannot be unpacked";
        }
    }

    /** The path names a file or a directory, or ends with a star. */
    void remove(final String named) {
        final String path = plain(named);
        final String prefix = path.endsWith("*") ? path.substring(0, path.length() - 1) : path + "/";
        files.remove(path);
        files.subMap(prefix, prefix + Character.MAX_VALUE).clear();
    }

    void rename(final String from, final String to) {
        final String value = files.remove(plain(from));
        if (value != null) {
            files.put(plain(to), value);
        }
    }

    /** Once, after the stream's end. */
    void requireEqualToSource() throws CopyDiffersException {
        prepare();
        final CopyCatalog catalog = new CopyCatalog();
        while (!files.isEmpty()) {
            final Map.Entry<String, String> file = files.pollFirstEntry();
            FileCatalog.add(catalog, file.getKey(), file.getValue());
        }
        catalog.requireEqual(FileCatalog.objectsOf(catalogOfSource).filter(FileCatalog::isOfFile));
        if (fault != null) {
            throw new CopyDiffersException(fault);
        }
    }

    private void prepare() {
        tablesWith(DROPPED).forEach(table -> files.remove(table + TABLESPACE));
        final List<String> renamed = tablesWith(RENAMED);
        for (final String table : renamed) {
            if (files.remove(table + TABLESPACE) == null) {
                fault = "it renames " + table + TABLESPACE + " and lacks that file, so it cannot be prepared";
            }
        }
        for (final String table : renamed) {
            final String target = files.get(table + RENAMED) + TABLESPACE;
            if (files.put(target, FileCatalog.ROWS) != null) {
                fault = "it has two tables for " + target + ", so it cannot be prepared";
            }
        }
        tablesWith(MADE).forEach(table -> files.put(table + TABLESPACE, FileCatalog.ROWS));
    }

    private List<String> tablesWith(final String ending) {
        return files.keySet().stream().filter(path -> path.endsWith(ending)).map(path -> path.substring(0, path.length() - ending.length()))
            .toList();
    }
}
