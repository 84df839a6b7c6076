// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.process;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Where nodes keep their state when nothing is configured.
 *
 * @param beside one for each place where a packaged server may have its data directory.
 * @param shared one node's directory, or holds one directory for each node.
 * @param quickstart whose nodes count if there is no other node.
 */
public record StateDirectories(List<Path> beside, Path shared, Quickstart quickstart) {
    /** Of packaged servers, and of {@code ./quickstart}. */
    public static final StateDirectories PACKAGED = new StateDirectories(
        List.of(Path.of("/var/lib/mysql.carillon"), Path.of("/var/lib/mariadb.carillon")), Path.of("/var/lib/carillon"), Quickstart.USUAL);

    /**
     * The only state directory that has one of {@code files}; the first of these files that any directory has decides. Throws
     * {@link IOException} that says what to do if there is no such directory, or there are several.
     *
     * @param choice how the operator names a directory.
     * @param describe what the operator is told of each of several directories.
     */
    public Path only(final String choice, final Function<Path, String> describe, final String... files) throws IOException {
        for (final String file : files) {
            final List<Path> found = having(file);
            if (found.size() == 1) {
                return found.getFirst();
            }
            if (!found.isEmpty()) {
                throw new IOException("several nodes keep their state here, choose one with " + choice + ":\n  "
                    + String.join("\n  ", found.stream().map(describe).toList()));
            }
        }
        throw new IOException("no node found that this user may see, in " + beside.getFirst() + " nor in " + shared
            + ": start the database server with Carillon, or name the node's state directory with " + choice);
    }

    /** The node that a command means if none is named: as {@link #only}, or else a node of ./quickstart. The first file is a socket. */
    public Path running(final String choice, final Function<Path, String> describe, final String... files) throws IOException {
        final Optional<Path> ofQuickstart = ofQuickstart(files[0]);
        return ofQuickstart.isPresent() ? ofQuickstart.get() : only(choice, describe, files);
    }

    /** The first node of {@code ./quickstart} that listens at {@code socket}, unless this machine has a node of its own. */
    public Optional<Path> ofQuickstart(final String socket) throws IOException {
        return having(socket).isEmpty() ? quickstart.listening(Quickstart.STATE + "/" + socket).stream().map(Path::getParent).findFirst()
            : Optional.empty();
    }

    private List<Path> having(final String file) throws IOException {
        final List<Path> places = new ArrayList<>(beside);
        places.add(shared);
        if (Files.isDirectory(shared)) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(shared, Files::isDirectory)) {
                entries.forEach(places::add);
            } catch (final AccessDeniedException e) {
                throw forbidden(shared, e);
            }
        }
        final List<Path> found = new ArrayList<>();
        for (final Path place : places) {
            if (Files.isDirectory(place) && !Files.isExecutable(place)) {
                throw forbidden(place, null);
            }
            if (Files.exists(place.resolve(file))) {
                found.add(place);
            }
        }
        found.sort(null);
        return found;
    }

    private static IOException forbidden(final Path place, final @Nullable Exception cause) {
        return new IOException("only root and the server's user may look into " + place, cause);
    }
}
