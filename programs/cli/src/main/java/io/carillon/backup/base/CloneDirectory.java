// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import io.carillon.sidecar.backup.BaseLock;
import io.carillon.sidecar.monitor.Units;
import io.carillon.sql.Quoting;
import io.carillon.sql.ResultRow;
import io.carillon.sql.StepFailure;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Where a clone lies until it is stored. The node's {@link BaseLock} names it, so that it is also removed after a kill. */
final class CloneDirectory implements Closeable {
    private static final String PREFIX = "carillon-clone-";
    private static final Duration KILL_PATIENCE = Duration.ofMinutes(2);
    private static final int ER_NO_SUCH_THREAD = 1094;

    private final OwnServer node;
    private final BaseLock lock;
    private final Path path;

    private CloneDirectory(final OwnServer node, final BaseLock lock, final Path path) {
        this.node = node;
        this.lock = lock;
        this.path = path;
    }

    static CloneDirectory create(final OwnServer node, final BaseLock lock) throws IOException {
        final Path path = choose(node).resolve(PREFIX + UUID.randomUUID());
        lock.note(path.toString());
        Files.createDirectory(path, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        return new CloneDirectory(node, lock, path);
    }

    /** Removes the clone that an earlier holder of the lock has left, if any. */
    static void removeLeftover(final OwnServer node, final BaseLock lock) throws IOException {
        final String noted = lock.noted();
        if (noted.matches("/(.*/)?" + PREFIX + "[-0-9a-f]{36}")) {
            new CloneDirectory(node, lock, Path.of(noted)).close();
        } else {
            lock.note("");
        }
    }

    private static Path choose(final OwnServer node) throws IOException {
        final long needed = node.dataBytes();
        final List<String> refusals = new ArrayList<>();
        for (final Path candidate : Stream.of(node.stateDirectory().toString(), node.variable("tmpdir").replaceFirst(":.*", ""),
            node.variable("secure_file_priv"), "/var/tmp").map(Path::of).filter(Path::isAbsolute).distinct().toList()) {
            final Optional<String> obstacle = obstacle(node, candidate, needed);
            if (obstacle.isEmpty()) {
                return candidate.toRealPath();
            }
            refusals.add(candidate + " " + obstacle.get());
        }
        throw new IOException("MySQL needs " + Units.bytes(needed) + " for a clone of its data, but " + String.join(", ", refusals)
            + ". Make room, or set the server's tmpdir to a directory on a larger disk");
    }

    private static Optional<String> obstacle(final OwnServer node, final Path candidate, final long needed) throws IOException {
        if (!Files.isDirectory(candidate) || !Files.isWritable(candidate)) {
            return Optional.of("is not writable");
        }
        final Path real = candidate.toRealPath();
        if (real.startsWith(node.dataDirectory())) {
            return Optional.of("is within the data directory");
        }
        final Mount mount = Mount.of(ProcessHandle.current().pid(), real);
        if (mount.isMemory() && !Mount.of(ProcessHandle.current().pid(), node.dataDirectory()).isMemory()) {
            return Optional.of("is in memory");
        }
        // A service can have a /tmp of its own.
        if (!candidate.equals(node.stateDirectory()) && !mount.equals(Mount.of(node.serverPid(), real))) {
            return Optional.of("is another directory for the server");
        }
        final long spare = DiskRoom.spare(real);
        return spare < needed ? Optional.of("can spare " + Units.bytes(Math.max(0, spare))) : Optional.empty();
    }

    Path path() {
        return path;
    }

    /** The server makes this directory. */
    Path data() {
        return path.resolve("data");
    }

    void requireRoom() throws IOException {
        if (DiskRoom.spare(path) < 0) {
            throw new IOException("the clone has almost filled the disk of " + path.getParent() + ". Make room there");
        }
    }

    /** The server goes on with a clone whose client has gone, and would make the directory again. */
    @Override
    public void close() throws IOException {
        BoundedWait.until(KILL_PATIENCE, () -> killClone() ? Optional.of("the server still clones into " + path) : Optional.empty(),
            _ -> { });
        FileTrees.delete(path);
        lock.note("");
    }

    /** Tells whether the clone was still running. */
    private boolean killClone() throws IOException {
        final List<ResultRow> sessions = node.query("SELECT id FROM information_schema.processlist WHERE info LIKE "
            + Quoting.literal("CLONE LOCAL %" + path.getFileName() + "%"));
        try {
            for (final ResultRow session : sessions) {
                node.session().run("KILL " + session.number("id"));
            }
        } catch (final StepFailure failure) {
            if (failure.errorCode() != ER_NO_SUCH_THREAD) {
                throw new IOException(failure.getMessage(), failure);
            }
        }
        return !sessions.isEmpty();
    }
}
