// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.backup;

import io.carillon.backup.changes.LogAndArchive;
import io.carillon.backup.feed.Branch;
import io.carillon.backup.feed.FeedSupply;
import io.carillon.backup.log.NodeLog;
import io.carillon.backup.repository.Repository;
import io.carillon.backup.repository.Timeline;
import io.carillon.cli.node.NodeAddress;
import io.carillon.sidecar.backup.BackupSettings;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Opens what {@code carillon log} and {@code carillon undo} read. */
final class ChangeSources implements AutoCloseable {
    private final PlaceOptions place;
    private final NodeAddress node;
    private @Nullable Repository repository;

    ChangeSources(final PlaceOptions place, final NodeAddress node) {
        this.place = place;
        this.node = node;
    }

    boolean hasArchive() throws IOException {
        return place.isGiven() || !BackupSettings.ofNode(PlaceOptions.stateDirectory(node)).place().isEmpty();
    }

    /** The log, and before it the archive of the node's own branch. */
    FeedSupply withArchive(final NodeLog log) throws IOException {
        return new LogAndArchive(log, view -> hasArchive() ? repository().timeline(view) : null);
    }

    FeedSupply archiveAlone() throws IOException {
        final Branch branch = place.branch(repository());
        final List<Timeline> timelines = branch == null ? repository().timelines() : List.of(repository().timeline(branch));
        if (timelines.size() != 1) {
            throw new IOException(repository() + (timelines.isEmpty() ? " has no archive" : " has several branches. Choose one with "
                + "--branch: " + timelines.stream().map(each -> each.branch().toString()).collect(Collectors.joining(", "))));
        }
        if (!timelines.getFirst().problem().isEmpty()) {
            throw new IOException(timelines.getFirst().problem());
        }
        return timelines.getFirst();
    }

    @Override
    public void close() {
        if (repository != null) {
            repository.close();
        }
    }

    private Repository repository() throws IOException {
        if (repository == null) {
            repository = place.open(node);
        }
        return repository;
    }
}
