// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.backup;

import io.carillon.backup.base.OwnServer;
import io.carillon.backup.base.ServerPrograms;
import io.carillon.backup.feed.Branch;
import io.carillon.backup.feed.RecordReader;
import io.carillon.backup.log.NodeLog;
import io.carillon.backup.repository.BaseFacts;
import io.carillon.backup.repository.BaseManifest;
import io.carillon.backup.repository.Repository;
import io.carillon.backup.restore.MachineSettings;
import io.carillon.backup.restore.ScratchSpace;
import io.carillon.cli.node.NodeAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where a command puts its scratch servers. They are like the server of this machine's node, if one runs. */
final class ScratchOptions {
    @Option(names = "--scratch-dir", paramLabel = "DIR", description = "Has room for a temporary copy of all data; default: /var/tmp.")
    private @Nullable Path parent;

    boolean isGiven() {
        return parent != null;
    }

    ScratchSpace create(final List<BaseManifest> bases) throws IOException {
        return ScratchSpace.create(Objects.requireNonNullElse(parent, Path.of("/var/tmp")), bases);
    }

    /** Throws unless this machine can run that base. */
    static ServerPrograms programs(final NodeAddress node, final BaseFacts base, final @Nullable Path named,
        final List<String> serverOptions) throws IOException {
        final Optional<ServerPrograms> ofNode = named == null ? ofNode(node, base) : Optional.empty();
        if (ofNode.isPresent()) {
            return ofNode.get();
        }
        final ServerPrograms programs =
            ServerPrograms.find(base.product(), named, MachineSettings.read(serverOptions).options().text("basedir", ""));
        programs.requireFit(base);
        return programs;
    }

    private static Optional<ServerPrograms> ofNode(final NodeAddress node, final BaseFacts base) {
        try (OwnServer server = OwnServer.connect(PlaceOptions.stateDirectory(node))) {
            final ServerPrograms programs = ServerPrograms.of(server);
            programs.requireFit(base);
            return Optional.of(programs);
        } catch (final IOException noFittingNode) {
            return Optional.empty(); // the search for an installed server says what is missing
        }
    }

    /** The branch that the command line names, or else that of this machine's node if the place has it. Null if there is neither. */
    static @Nullable Branch branch(final NodeAddress node, final PlaceOptions place, final Repository repository) throws IOException {
        final Branch named = place.branch(repository);
        if (named != null) {
            return named;
        }
        final Branch own = ownBranch(node).orElse(null);
        if (own == null || repository.branches().contains(own)) {
            return own;
        }
        if (!place.isGiven()) { // another branch has other transactions under this cluster's seqnos
            throw new IOException(repository + " has nothing of this cluster's branch " + own + " yet. See carillon status for the "
                + "reason, or name another branch with --branch");
        }
        return null;
    }

    private static Optional<Branch> ownBranch(final NodeAddress node) {
        try {
            final NodeLog log = NodeLog.open(PlaceOptions.stateDirectory(node));
            try (RecordReader reader = log.read(log.lastSeqno())) {
                return Optional.of(reader.view().branch());
            }
        } catch (final IOException noNode) {
            return Optional.empty(); // a place with several branches then demands --branch
        }
    }
}
