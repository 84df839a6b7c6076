// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import io.carillon.backup.repository.BaseFacts;
import io.carillon.backup.repository.BaseManifest;
import io.carillon.backup.repository.Repository;
import io.carillon.wsrep.file.WholeFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/** Makes a data directory of a base. */
public final class BaseUnpacker {
    private static final int BUFFER_BYTES = 1 << 20;
    /** Without a seqno the provider asks the storage engines, which is also right after an interrupted restore. */
    private static final String GRASTATE = "# GALERA saved state\nversion: 2.1\nuuid:    %s\nseqno:   -1\nsafe_to_bootstrap: 0\n";
    /**
     * In this form the plugin takes the GTIDs as its position while the server has none with its own uuid. A clone gets a new uuid, and
     * the last line has the hash of the empty set.
     */
    private static final String PLUGIN_STATE =
        "version: 2\nhistory: %s\nothers: 0000000000000000\nboot: none\ncloned: none 0\nown: 2d06800538d394c2\n";

    private BaseUnpacker() {
    }

    /**
     * Leaves data in {@code directory}, forced to the disk, on which a server can start. That server says its position itself: with MySQL
     * it lies between the base's two seqnos.
     *
     * @param directory exists, and has no files of a server. Other files stay.
     * @param bytesDone hears how many bytes of the base have been read in all.
     */
    public static void unpack(final Repository repository, final BaseManifest manifest, final Path directory,
        final ServerPrograms programs, final LongConsumer bytesDone) throws IOException {
        final boolean isClone = BaseFormat.named(manifest.facts().format()) == BaseFormat.CLONE;
        final Path data = directory.toRealPath();
        final UUID history = manifest.branch().history();
        programs.user().give(data);
        try (InputStream base = repository.openBase(manifest); ToolProcess tool = ToolProcess.start(programs.user(), isClone
            ? List.of(ServerPrograms.tar().toString(), "--extract", "--ignore-zeros", "--file=-", "--directory=" + data)
            : List.of(programs.mbstream().toString(), "--extract", "--directory=" + data))) {
            final byte[] buffer = new byte[BUFFER_BYTES];
            long done = 0;
            for (int length = base.read(buffer); length >= 0; length = base.read(buffer)) {
                tool.write(buffer, length);
                done += length;
                bytesDone.accept(done);
            }
            tool.awaitSuccess();
        }
        final StoredCatalog catalog = new StoredCatalog(data, manifest.facts());
        if (!manifest.facts().hasCatalog()) {
            catalog.remove(); // a node of release 1.0.0 keeps the one that has come with its snapshot
        } else if (!catalog.exists()) {
            throw new CopyDiffersException("it lacks the catalog of its node");
        }
        if (isClone) {
            write(data.resolve("carillon.state"), PLUGIN_STATE.replace("%s", history.toString()), programs.user());
        } else {
            prepare(data, programs, new GaleraInfo(history, manifest.facts().seqno()));
            rollBackPrepared(data, programs, manifest.facts());
            removeNotes(data);
        }
        write(data.resolve("grastate.dat"), grastate(history), programs.user());
        force(data);
    }

    /** The text of grastate.dat for data of that history. */
    public static String grastate(final UUID history) {
        return GRASTATE.replace("%s", history.toString());
    }

    private static void prepare(final Path data, final ServerPrograms programs, final GaleraInfo expected) throws IOException {
        // Such a link names the file of a table with DATA DIRECTORY, which on this machine may be the live one. Its copy is here.
        FileTrees.walk(data, (path, _, _) -> {
            if (path.toString().endsWith(".isl")) {
                Files.delete(path);
            }
        });
        try (ToolProcess tool = ToolProcess.start(programs.user(), List.of(programs.mariabackup().toString(),
            "--defaults-file=" + data.resolve("backup-my.cnf"), "--prepare", "--target-dir=" + data, "--innodb-use-native-aio=0"))) {
            tool.awaitSuccess();
        }
        // The file now has the position of the storage engine, which may lack only seqnos without effect.
        final Path info = GaleraInfo.FILES.stream().map(data::resolve).filter(Files::exists).findFirst()
            .orElseThrow(() -> new IOException("the base has no file with its position. Choose another base with --base"));
        final GaleraInfo found = GaleraInfo.parse(Files.readString(info));
        if (!found.history().equals(expected.history()) || found.seqno() > expected.seqno()) {
            throw new IOException("the data of the base is at " + found.history() + ":" + found.seqno() + ", but its manifest says "
                + expected.history() + ":" + expected.seqno() + ". Choose another base with --base");
        }
    }

    /** A node would take the tool's own files for the sign of a backup that was copied back by hand. */
    private static void removeNotes(final Path data) throws IOException {
        try (DirectoryStream<Path> notes = Files.newDirectoryStream(data, file -> Files.isRegularFile(file)
            && String.valueOf(file.getFileName()).matches("(xtrabackup|mariadb_backup)_.*|donor_galera_info|backup-my\\.cnf"))) {
            for (final Path note : notes) {
                Files.delete(note);
            }
        }
    }

    /**
     * A client whose commit is ordered after the base's position may have prepared its transaction already. A server refuses to start with
     * such transactions, or commits them. The archive brings them again.
     */
    private static void rollBackPrepared(final Path data, final ServerPrograms programs, final BaseFacts base) throws IOException {
        // The tool's file loads the plugins for keys and compression, with all of their settings.
        final List<String> words = new ArrayList<>(List.of(programs.server().path().toString(),
            "--defaults-file=" + data.resolve("backup-my.cnf"), "--basedir=" + programs.basedir()));
        DataSettings.serverOptions(base).stream().filter(option -> !option.contains("plugin_load")).forEach(words::add);
        words.addAll(List.of("--datadir=" + data, "--tmpdir=" + data, "--bootstrap",
            "--innodb-undo-directory=.", "--default-time-zone=+00:00", "--innodb-log-file-size=32M", "--innodb-use-native-aio=OFF",
            "--innodb-buffer-pool-load-at-startup=OFF", "--innodb-buffer-pool-dump-at-shutdown=OFF"));
        try (ToolProcess rollback = ToolProcess.start(programs.user(),
            Stream.concat(words.stream(), Stream.of("--tc-heuristic-recover=ROLLBACK")).toList())) {
            if (rollback.awaitExit() == 0) {
                return;
            }
        }
        // Series 11 exits with an error after the rollback, too. An ordinary start succeeds only if no such transaction is left.
        try (ToolProcess proof = ToolProcess.start(programs.user(), words)) {
            proof.awaitSuccess();
        }
    }

    private static void write(final Path file, final String text, final ServerUser owner) throws IOException {
        Files.writeString(file, text, StandardOpenOption.CREATE_NEW);
        owner.give(file);
    }

    private static void force(final Path data) throws IOException {
        FileTrees.walk(data, (path, isDirectory, size) -> {
            // Closing one of the restore's own files would release its lock on that file.
            if ((isDirectory || size > 0) && !data.relativize(path).toString().startsWith("carillon.restore")) {
                WholeFile.force(path);
            }
        });
    }
}
