// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.backup;

import io.carillon.backup.feed.Branch;
import io.carillon.backup.place.PlaceSettings;
import io.carillon.backup.repository.Repository;
import io.carillon.cli.node.NodeAddress;
import io.carillon.doctor.setup.NodeConfiguration;
import io.carillon.service.process.ServerOptions;
import io.carillon.service.process.StateDirectories;
import io.carillon.sidecar.backup.BackupSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which backup a command reads: the one that the command line names, or else that of this machine's node. */
final class PlaceOptions {
    @Option(names = "--from", paramLabel = "PLACE",
        description = "A directory or s3://BUCKET/PREFIX; default: carillon.backup of the running node, or of the server's option files.")
    private @Nullable String from;

    @Option(names = "--key-file", paramLabel = "PATH", description = "The keys of an encrypted backup; default: carillon.backup.key_file.")
    private @Nullable String keyFile;

    @Option(names = "--s3-file", paramLabel = "PATH", description = "The address and keys of the store; default: carillon.backup.s3_file.")
    private @Nullable String s3File;

    @Option(names = "--branch", paramLabel = "NAME",
        description = "A branch that 'carillon backup list' shows, or the beginning of its name.")
    private @Nullable String branch;

    @Option(names = "--allow-unencrypted", description = "Also reads what was stored before the backup had a key.")
    private boolean allowsClear;

    /** For a command that can use only its node's own backup. */
    static PlaceOptions ofNode(final boolean allowsClear) {
        final PlaceOptions options = new PlaceOptions();
        options.allowsClear = allowsClear;
        return options;
    }

    /** Whether the command line names a place. */
    boolean isGiven() {
        return from != null;
    }

    boolean allowsClear() {
        return allowsClear;
    }

    Repository open(final NodeAddress node) throws IOException {
        return Repository.open(settings(node), allowsClear);
    }

    PlaceSettings settings(final NodeAddress node) throws IOException {
        // A node's keys are for its own place, and are sent to no other.
        return withNamedFiles(from == null ? configured(node) : configuredIfFor(from, node));
    }

    /** {@code usual} with the files that the command line names. */
    PlaceSettings withNamedFiles(final PlaceSettings usual) {
        return new PlaceSettings(usual.place(), Objects.requireNonNullElse(keyFile, usual.keyFile()),
            Objects.requireNonNullElse(s3File, usual.s3File()));
    }

    /** The branch as it was typed; empty if none was. */
    String branchText() {
        return Objects.requireNonNullElse(branch, "");
    }

    /** The branch that the command line names, or null. */
    @Nullable Branch branch(final Repository repository) throws IOException {
        return branch == null ? null : repository.branch(branch);
    }

    static Path stateDirectory(final NodeAddress node) throws IOException {
        return node.socket(StateDirectories.PACKAGED).toAbsolutePath().resolveSibling("");
    }

    private static PlaceSettings configuredIfFor(final String place, final NodeAddress node) {
        try {
            final PlaceSettings configured = configured(node);
            return configured.place().equals(place.replaceFirst("/+$", "")) ? configured : new PlaceSettings(place, "", "");
        } catch (final IOException machineHasNoSettings) {
            return new PlaceSettings(place, "", "");
        }
    }

    private static PlaceSettings configured(final NodeAddress node) throws IOException {
        BackupSettings settings;
        try {
            settings = BackupSettings.ofNode(stateDirectory(node));
        } catch (final IOException noNode) {
            settings = node.isGiven() ? null : ofOptionFiles(noNode);
            if (settings == null || settings.place().isEmpty()) {
                throw new IOException("name the backup with --from, since no node tells its place: " + noNode.getMessage(), noNode);
            }
        }
        if (settings.place().isEmpty()) {
            throw new IOException("this node has no backup. Set carillon.backup on all nodes, or name a place with --from");
        }
        return PlaceSettings.of(settings);
    }

    private static @Nullable BackupSettings ofOptionFiles(final IOException noNode) {
        try {
            return BackupSettings.of(NodeConfiguration.of(ServerOptions.read(null), Path.of("/etc/carillon/carillon.conf"),
                Path.of("/etc/carillon/endpoint.conf"), null).options());
        } catch (final IOException unreadable) {
            noNode.addSuppressed(unreadable);
            return null;
        }
    }
}
