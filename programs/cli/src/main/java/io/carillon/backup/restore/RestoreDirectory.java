// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.carillon.backup.base.BaseUnpacker;
import io.carillon.backup.base.FileTrees;
import io.carillon.backup.base.ServerPrograms;
import io.carillon.backup.base.ServerUser;
import io.carillon.backup.base.StepProgress;
import io.carillon.backup.repository.BaseManifest;
import io.carillon.backup.repository.Repository;
import io.carillon.wsrep.file.WholeFile;
import io.carillon.wsrep.text.Remedy;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data directory of a restore. Its marker is the first file there, and says that all other files are the restore's own. A running
 * restore has a lock on the marker, and the provider starts no node beside the marker.
 */
final class RestoreDirectory implements Closeable {
    static final String MARKER = "carillon.restore";
    static final String SERVER_LOG = MARKER + ".log";
    /** The beginning of the names of binary logs and relay logs, which a server would cut at a dot. */
    static final String LOGS = "carillon-restore-";
    private static final String STATE = MARKER + ".json";
    private static final String FINISH = MARKER + ".finish";
    private static final String GRASTATE = "grastate.dat";
    /** Without these files a cluster that begins from the data gets a new history. */
    private static final Set<String> OF_HISTORY = Set.of(GRASTATE, "carillon.state", "carillon.false-positions", "carillon.ddl",
        "carillon.outcomes");
    private static final ObjectMapper JSON = new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .setVisibility(PropertyAccessor.FIELD, JsonAutoDetect.Visibility.NON_PRIVATE);

    private final Path path;
    private final ServerUser owner;
    private @Nullable FileChannel marker;

    RestoreDirectory(final Path path, final ServerUser owner) {
        this.path = path;
        this.owner = owner;
    }

    Path path() {
        return path;
    }

    /** The state of the unfinished restore, or none for an empty directory. Throws if the directory has anything else. */
    Optional<RestoreState> inspect() throws IOException {
        final List<String> names = names();
        if (names.contains(MARKER) && names.contains(STATE)) {
            return Optional.of(read());
        }
        final List<String> foreign = names.stream().filter(name -> !name.startsWith(MARKER)).toList();
        if (!foreign.isEmpty()) {
            throw new RestoreHalt(path + " is not empty: it has files such as " + foreign.getFirst() + ", and no unfinished restore. "
                + "A restore never overwrites data. Name an empty directory with --datadir, or stop the server and move its files away");
        }
        return Optional.empty();
    }

    private RestoreState read() throws IOException {
        try (InputStream in = Files.newInputStream(path.resolve(STATE), LinkOption.NOFOLLOW_LINKS)) {
            final RestoreState state = JSON.readValue(in, RestoreState.class);
            if (state == null || state.version != RestoreState.VERSION || state.base == null || state.branch == null) {
                throw new RestoreHalt(path.resolve(STATE) + " is of another version of Carillon. Continue with that version, or empty "
                    + "the directory");
            }
            return state;
        } catch (final JacksonException damaged) {
            throw new IOException(path.resolve(STATE) + " is damaged. Empty the directory, and restore again", damaged);
        }
    }

    private List<String> names() throws IOException {
        try (Stream<Path> entries = Files.list(path)) {
            return entries.map(entry -> String.valueOf(entry.getFileName())).filter(name -> !name.equals("lost+found")).sorted().toList();
        } catch (final NoSuchFileException absent) {
            return List.of();
        } catch (final NotDirectoryException file) {
            throw new IOException(path + " is a file. Name a directory with --datadir", file);
        }
    }

    /** Marks and locks the directory. False if another restore works in it. */
    boolean tryClaim() throws IOException {
        inspect();
        if (!Files.isDirectory(path)) {
            Files.createDirectories(path);
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-x---"));
        }
        if (marker == null) {
            marker = FileChannel.open(path.resolve(MARKER), StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
        }
        if (marker.tryLock() == null) {
            return false;
        }
        owner.give(path.toRealPath());
        owner.give(path.resolve(MARKER));
        Files.deleteIfExists(path.resolve(FINISH));
        WholeFile.force(path);
        return true;
    }

    /** Asks the standby that has the lock to stop. */
    void askToFinish() throws IOException {
        replace(FINISH, new byte[0]);
    }

    boolean isAskedToFinish() {
        return Files.exists(path.resolve(FINISH));
    }

    void save(final RestoreState state) throws IOException {
        replace(STATE, JSON.writeValueAsBytes(state));
    }

    /** The provider takes the history out of this file before each vote. */
    void nameHistory(final UUID history) throws IOException {
        replace(GRASTATE, BaseUnpacker.grastate(history).getBytes(StandardCharsets.UTF_8));
    }

    private void replace(final String name, final byte[] content) throws IOException {
        try {
            new WholeFile(path.resolve(name), path.resolve(MARKER + ".next-" + name), WholeFile.PRIVATE, owner::give)
                .replace(content, true);
        } catch (final IOException failure) {
            throw new IOException("cannot write " + path.resolve(name) + ": " + Remedy.of(failure), failure);
        }
    }

    long freeBytes() throws IOException {
        Path existing = path;
        while (!Files.exists(existing)) {
            existing = Objects.requireNonNull(existing.getParent());
        }
        return Files.getFileStore(existing).getUsableSpace();
    }

    /** What an earlier run has left counts as free, since the base replaces it. */
    void requireRoom(final BaseManifest base) throws IOException {
        final long needed = base.facts().dataBytes() + ServerLaunch.LOG_BYTES;
        final long free = freeBytes() + FileTrees.size(path);
        if (free < needed) {
            throw new IOException("the disk of " + path + " has " + (free >> 20) + " MiB of free space, but the base and the server's logs "
                + "need " + (needed >> 20) + " MiB. Make room, or choose another directory");
        }
    }

    /** Replaces all that an earlier run has left by the base of {@code state}. */
    void unpack(final RestoreState state, final Repository repository, final ServerPrograms programs, final StepProgress progress)
        throws IOException {
        save(state);
        remove(name -> !Set.of(MARKER, STATE, FINISH).contains(name));
        progress.begin("Unpacking the base " + state.base().id(), state.base().bytes());
        if (!state.base().facts().hasCatalog()) {
            progress.say("This base has no catalog of its node, so it is not compared with one");
        }
        BaseUnpacker.unpack(repository, state.base(), path, programs, progress::reach);
        state.phase = RestoreState.Phase.STOPPED;
        save(state);
    }

    /** Leaves only the server's data. MariaDB has saved each failed statement in a file GRA_*.log. */
    void release() throws IOException {
        remove(name -> OF_HISTORY.contains(name) || name.startsWith(LOGS) || name.matches("GRA_\\w+\\.log")
            || (name.startsWith(MARKER) && !name.equals(MARKER) && !name.equals(STATE)));
        Files.delete(path.resolve(MARKER));
        remove(STATE::equals);
    }

    /** Removes the data, and then the marker. */
    void discard() throws IOException {
        remove(name -> !name.startsWith(MARKER));
        remove(_ -> true);
    }

    private void remove(final Predicate<String> chosen) throws IOException {
        for (final String name : names().stream().filter(chosen).toList()) {
            FileTrees.delete(path.resolve(name));
        }
        WholeFile.force(path);
    }

    @Override
    public void close() throws IOException {
        if (marker != null) {
            marker.close();
        }
    }
}
