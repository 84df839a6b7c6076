// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.environment;

import io.carillon.wsrep.file.WholeFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A clock for each node, by libfaketime: it can jump. As on a real machine, intervals are measured by another one that cannot. */
public final class NodeClocks implements AutoCloseable {
    private static final String PROCESSOR = System.getProperty("os.arch").replace("amd64", "x86_64");
    private static final Path LIBRARY = Path.of("/usr/lib/" + PROCESSOR + "-linux-gnu/faketime/libfaketimeMT.so.1");

    private static final String PRELOAD = "preload";
    private static final Path SYSTEM_PRELOAD = Path.of("/etc/ld.so.preload");
    /**
     * For all that the node starts: a server gives its sidecar no LD_PRELOAD. The library shares its state with that by files which it
     * leaves behind, and which another user must open.
     */
    private static final String PRELOADED = """
        [ -e /etc/ld.so.preload ] || : >/etc/ld.so.preload
        mount -t tmpfs none /dev/shm && mount --bind "$0" /etc/ld.so.preload &&
            exec sh -c 'chmod a+rw /dev/shm/sem.faketime_sem_$$ /dev/shm/faketime_shm_$$ && exec "$@"' sh "$@"
        """;

    private final Path root;

    /** Keeps them under {@code root}, which all nodes must see. */
    public NodeClocks(final Path root, final List<Place> places) {
        this.root = root;
        if (!Files.exists(LIBRARY)) {
            throw new IllegalStateException("clocks cannot jump without " + LIBRARY + ": install the package faketime");
        }
        try {
            Files.createDirectories(root);
            Files.copy(LIBRARY, root.resolve(LIBRARY.getFileName()));
            Files.writeString(root.resolve(PRELOAD), root.resolve(LIBRARY.getFileName()) + "\n");
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        places.forEach(place -> set(place, 0));
    }

    /** The command that runs {@code words} by that clock. */
    List<String> command(final Place place, final List<String> words) {
        final List<String> command = new ArrayList<>(List.of("env", "FAKETIME_TIMESTAMP_FILE=" + root.resolve(place.name()),
            "FAKETIME_CACHE_DURATION=1",
            // The second one has waits of Java end in time.
            "FAKETIME_DONT_FAKE_MONOTONIC=1", "FAKETIME_FORCE_MONOTONIC_FIX=0",
            "unshare", "--mount", "--propagation", "private", "sh", "-c", PRELOADED, root.resolve(PRELOAD).toString()));
        command.addAll(words);
        return command;
    }

    /** Removes the empty file that nodes have their own in place of. */
    @Override
    public void close() {
        try {
            if (Files.exists(SYSTEM_PRELOAD) && Files.size(SYSTEM_PRELOAD) == 0) {
                Files.delete(SYSTEM_PRELOAD);
            }
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Within a second the node's clock is off by so much. */
    public void set(final Place place, final int offsetSeconds) {
        try {
            WholeFile.plain(root.resolve(place.name()))
                .replace(String.format("%+d%n", offsetSeconds).getBytes(StandardCharsets.UTF_8), false);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
