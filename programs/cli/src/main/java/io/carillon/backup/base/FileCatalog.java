// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import net.openhft.hashing.LongHashFunction;

/** The catalog of MariaDB's files. The provider's file_catalog.c writes that of the source, by the same rules. */
final class FileCatalog {
    static final String STORED_AS = "mysql/carillon_catalog.opt";
    static final String ROWS = "rows";

    private static final String HEADER = "carillon catalog 1 at ";
    private static final Set<String> OF_DEFINITIONS = Set.of(".frm", ".opt", ".par", ".TRG", ".TRN", ".MRG");
    /** A link to a tablespace does not count, since a base must have the tablespace itself. */
    private static final Set<String> OF_ROWS = Set.of(".ibd", ".MYD", ".MYI", ".MAD", ".MAI", ".CSV", ".CSM", ".ARZ");
    private static final Pattern OF_DATABASE = Pattern.compile("[^/.#\t\n][^/\t\n]*/[^/.#\t\n][^/\t\n]*");
    private static final Pattern TRANSIENT = Pattern.compile("/.*#(sql|TMP#)|/FTS_|^mysql/(wsrep|carillon)_");
    private static final String DIGEST_OF = "SELECT CONCAT(COUNT(*), ':', BIT_XOR(CRC32(CONCAT_WS(0x00, HEX(db), HEX(name), ";
    private static final Map<String, String> PROGRAMS = Map.of(
        "the stored routines", DIGEST_OF + "type, HEX(definer), param_list, returns, body)))) AS digest FROM mysql.proc",
        "the events", DIGEST_OF + "HEX(definer), body)))) AS digest FROM mysql.event "
            + "WHERE on_completion = 'PRESERVE' OR COALESCE(ends, execute_at) IS NULL");

    private FileCatalog() {
    }

    static boolean isDefinition(final String path) {
        return OF_DEFINITIONS.contains(ending(path));
    }

    private static String ending(final String path) {
        return path.substring(Math.max(0, path.lastIndexOf('.')));
    }

    /** {@code mariadb-backup} puts an empty db.opt into each directory that has no file. */
    static String valueOf(final String path, final byte[] definition) {
        return definition.length == 0 && path.endsWith("/db.opt") ? ""
            : HexFormat.of().toHexDigits(LongHashFunction.xx3().hashBytes(definition));
    }

    /** Leaves out what is no object. {@code path} counts from the data directory. */
    static void add(final CopyCatalog catalog, final String path, final String value) {
        if ((isDefinition(path) || OF_ROWS.contains(ending(path))) && !value.isEmpty() && OF_DATABASE.matcher(path).matches()
            && !TRANSIENT.matcher(path).find()) {
            catalog.add(path, value);
        }
    }

    /** Only a server can read the routines and events of a copy. */
    static boolean isOfFile(final String line) {
        return PROGRAMS.keySet().stream().noneMatch(name -> line.startsWith(CopyCatalog.line(name, "")));
    }

    static Stream<String> objectsOf(final String stored) throws CopyDiffersException {
        if (!stored.startsWith(HEADER)) {
            throw new CopyDiffersException("it lacks the catalog of its node");
        }
        return stored.lines().skip(1);
    }

    static CopyCatalog of(final Path data, final Server server) throws IOException, StepFailure {
        final CopyCatalog catalog = new CopyCatalog();
        FileTrees.walk(data, (file, isDirectory, _) -> {
            final String path = data.relativize(file).toString();
            if (!isDirectory) {
                add(catalog, path, isDefinition(path) ? valueOf(path, Files.readAllBytes(file)) : ROWS);
            }
        });
        for (final Map.Entry<String, String> programs : PROGRAMS.entrySet()) {
            catalog.add(programs.getKey(), server.query(programs.getValue()).getFirst().text("digest"));
        }
        return catalog;
    }
}
