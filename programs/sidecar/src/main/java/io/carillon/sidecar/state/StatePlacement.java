// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.state;

import io.carillon.certification.log.NodeDirectory;
import io.carillon.certification.log.Storage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds a node's state where an earlier start left it, and brings it to its {@link StatePlace} before the log is opened.
 *
 * <p><b>Threading:</b> one thread.
 */
public final class StatePlacement implements NodeDirectory.Placement, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StatePlacement.class);

    private final Path dataDirectory;
    private final String nodeName;
    private final String option;
    private final boolean isChild;
    private @Nullable StateOwner owner;

    /**
     * For the node {@code nodeName}, whose server has its data in {@code dataDirectory}.
     *
     * @param option {@code carillon.dir}, or empty.
     * @param isChild the provider has started this sidecar, and has chosen its state directory.
     */
    public StatePlacement(final Path dataDirectory, final String nodeName, final String option, final boolean isChild) {
        this.dataDirectory = dataDirectory;
        this.nodeName = nodeName;
        this.option = option;
        this.isChild = isChild;
    }

    @Override
    public Storage prepare(final Path directory) throws IOException {
        final DataDirectoryFiles data = new DataDirectoryFiles(dataDirectory.toRealPath());
        if (directory.toRealPath().startsWith(data.path())) {
            throw new IOException("it is inside the data directory " + data.path() + ", where snapshots copy and delete it. Move it out of"
                + " there. To keep the state on the data's volume, let the server start its sidecar, with carillon.dir="
                + data.path().resolve("carillon"));
        }
        final Path named = isChild && !option.isEmpty() ? Path.of(option).toAbsolutePath().normalize() : null;
        final Path parent = named == null ? null : named.getParent();
        if (parent != null && Files.isDirectory(parent) && Files.isSameFile(parent, data.path())) {
            return prepare(directory, data, StatePlace.DATA_DIRECTORY, named);
        }
        final boolean isDefault = isChild && named == null;
        return prepare(directory, data, isDefault ? StatePlace.byDefault(directory, data) : StatePlace.STATE_DIRECTORY, null);
    }

    /** {@code named} is {@code carillon.dir} where that is in the data directory. */
    Storage prepare(final Path directory, final DataDirectoryFiles data, final StatePlace place, final @Nullable Path named)
        throws IOException {
        if (place == StatePlace.STATE_DIRECTORY && !StateFiles.in(data).hasState()) {
            StateFiles.unlink(directory);
            return Storage.FILES;
        }
        final StateOwner locked = StateOwner.lock(data, nodeName);
        owner = locked;
        dropWhatIsNotThisNodes(directory, data, locked);
        locked.claim();
        if (named != null && Files.isDirectory(named, LinkOption.NOFOLLOW_LINKS)) {
            dissolve(named, data);
        }
        StateFiles.unlink(directory);
        move(StateFiles.in(directory), StateFiles.in(data), place);
        if (place == StatePlace.STATE_DIRECTORY) {
            locked.resign();
            return Storage.FILES;
        }
        final DataDirectoryStorage storage = new DataDirectoryStorage(directory, data, place == StatePlace.DATA_DIRECTORY);
        relink(directory, data, place, storage);
        return storage;
    }

    /** Two states: the data directory was restored or copied, or has been with another state directory since. */
    private void dropWhatIsNotThisNodes(final Path directory, final DataDirectoryFiles data, final StateOwner locked) throws IOException {
        final StateFiles outside = StateFiles.in(directory);
        final StateFiles inside = StateFiles.in(data);
        if (!inside.hasState()) {
            return;
        }
        if (outside.hasState()) {
            if (DataStamp.isLater(inside, outside)) {
                LOG.info("The data directory has a later state of this node than {}: using that one", directory);
                outside.delete();
            }
            return;
        }
        final String original = locked.copiedFrom();
        if (original != null) {
            final Path first = data.own("copied.");
            LOG.warn("The data directory is a copy of that of node {}: this node, {}, does not use the state in it, and joins as a new"
                + " member. The files of that state are now {}*; remove them once this node is synced", original, nodeName,
                first.toString().replace(".galera.cache", ""));
            inside.copyTo(new StateFiles(data.path(), List.of(), name -> data.own("copied." + name.toString().replace('/', '+'))));
            inside.delete();
        }
    }

    /** The operator has moved a state directory into the data directory. Its files stay there, and its name becomes a link. */
    private static void dissolve(final Path named, final DataDirectoryFiles data) throws IOException {
        final StateFiles moved = StateFiles.in(named);
        final StateFiles inside = StateFiles.in(data);
        try (Stream<Path> entries = Files.list(named)) {
            if (!Files.exists(named.resolve("lock")) && entries.findAny().isPresent()) {
                throw new IOException("carillon.dir=" + named + " is no state directory, and may be a database: name another directory");
            }
        }
        if (!Files.getAttribute(named, "unix:dev").equals(Files.getAttribute(data.path(), "unix:dev"))) {
            throw new IOException("carillon.dir=" + named + " is a volume of its own inside the data directory, where snapshots copy and"
                + " delete its files: mount it elsewhere");
        }
        if (moved.hasState() && inside.hasState() && !moved.isSameAs(inside)) {
            throw new IOException("carillon.dir=" + named + " has one state of a node, and the files " + data.path()
                + "/carillon.*.galera.cache have another: remove the one that is not this node's latest");
        }
        if (moved.hasState() && !inside.hasState()) {
            moved.copyTo(inside);
        }
        moved.delete();
        try (Stream<Path> rest = Files.walk(named)) {
            for (final Path entry : rest.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(entry);
            }
        }
    }

    /** Where both have a state, that of the state directory counts. */
    private static void move(final StateFiles outside, final StateFiles inside, final StatePlace place) throws IOException {
        if (place == StatePlace.DATA_DIRECTORY) {
            if (outside.hasState()) {
                LOG.info("Moving the node's state from {} into the data directory", outside.root());
                outside.copyTo(inside);
            }
            outside.delete();
            return;
        }
        if (!outside.hasState() && inside.hasState()) {
            LOG.info("{} has no state: using the one in the data directory", outside.root());
            inside.copyTo(outside);
        }
        if (place == StatePlace.STATE_DIRECTORY) {
            inside.delete();
        }
    }

    private static void relink(final Path directory, final DataDirectoryFiles data, final StatePlace place,
        final DataDirectoryStorage storage) throws IOException {
        final StateFiles inside = StateFiles.in(data);
        final StateFiles kept = place == StatePlace.BOTH ? StateFiles.in(directory) : inside;
        if (kept.hasState() && inside.hasState()
            && !Files.isSameFile(kept.file(StateFiles.NODE_STATE), inside.file(StateFiles.NODE_STATE))) {
            inside.delete(); // a mixture of two states must never look like one
        }
        for (final Path name : inside.names()) {
            if (!kept.names().contains(name)) {
                Files.deleteIfExists(inside.file(name));
            }
        }
        for (final Path name : kept.names().stream().sorted(Comparator.comparing(StateFiles.NODE_STATE::equals)).toList()) {
            storage.relink(directory.resolve(name));
        }
        storage.forceDirectory(directory);
    }

    /** Gives the lock in the data directory back; after the node is closed. */
    @Override
    public void close() {
        try {
            if (owner != null) {
                owner.close();
                owner = null;
            }
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot release the state in " + dataDirectory + ": " + e.getMessage(), e);
        }
    }
}
