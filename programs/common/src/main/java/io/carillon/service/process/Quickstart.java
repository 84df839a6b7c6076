// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The nodes that {@code ./quickstart} runs.
 *
 * @param homes the directories that it may use; the first one with a running node counts.
 */
public record Quickstart(List<Path> homes) {
    /** As the script chooses its directory. */
    public static final Quickstart USUAL = new Quickstart(Optional.ofNullable(System.getenv("QUICKSTART_DIR"))
        .map(named -> List.of(Path.of(named)))
        .orElseGet(() -> usualHomes(caller())));
    /** In the directory of a node: the state directory, and the server's socket. */
    public static final String STATE = "data.carillon";
    public static final String SERVER_SOCKET = "mysqld.sock";
    private static final int ROOT = 0;
    private static final String MARK = ".carillon-quickstart";
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    /** Tells whether {@code stateDirectory} is that of a node of the script. */
    public static boolean runs(final Path stateDirectory) {
        return stateDirectory.endsWith(STATE) && Files.exists(stateDirectory.resolve("../..").normalize().resolve(MARK));
    }

    /** The nodes' Unix sockets at which a process listens; {@code socket} is relative to the directory of a node. */
    public List<Path> listening(final String socket) throws IOException {
        for (final Path home : homes) {
            if (Files.exists(home.resolve(MARK)) && isTrusted(home, caller())) {
                final List<Path> found = NODES.stream().map(node -> home.resolve(node).resolve(socket)).filter(UnixSockets::isListening)
                    .toList();
                if (!found.isEmpty()) {
                    return found;
                }
            }
        }
        return List.of();
    }

    /** The user's own directories come before root's. */
    static List<Path> usualHomes(final int user) {
        final Stream<String> suffixes = user == ROOT ? Stream.of("") : Stream.of("-" + Integer.toUnsignedString(user), "");
        return suffixes.flatMap(suffix -> Stream.of(suffix, "-mysql" + suffix)).map(end -> Path.of("/var/tmp/carillon-quickstart" + end))
            .toList();
    }

    /** Anybody can make a directory in /var/tmp, and would get the passwords that a command sends to the sockets there. */
    static boolean isTrusted(final Path home, final int user) throws IOException {
        final Object owner = Files.getAttribute(home, "unix:uid", LinkOption.NOFOLLOW_LINKS);
        return owner.equals(ROOT) || owner.equals(user);
    }

    private static int caller() {
        try {
            return (Integer) Files.getAttribute(Path.of("/proc/self"), "unix:uid");
        } catch (final IOException withoutProc) {
            return ROOT; // A caller who is not known trusts only root's directories.
        }
    }
}
