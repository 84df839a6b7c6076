// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.roster;

import io.carillon.cli.node.NodeAddress;
import io.carillon.service.process.StateDirectories;
import io.carillon.setup.roster.RosterMember;
import io.carillon.setup.trust.TrustDirectory;
import io.carillon.sidecar.trust.MemberTrust;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Which member's roster a command uses, and how the command prints. */
final class RosterOptions {
    @Mixin
    private final NodeAddress node = new NodeAddress();

    @Option(names = "--json", description = "Print one JSON document.")
    private boolean json;

    Transcript transcript() {
        return new Transcript(json, false);
    }

    RunningMember running() throws IOException {
        return new RunningMember(node.socket(StateDirectories.PACKAGED).toAbsolutePath().resolveSibling(""));
    }

    /** The usual directory serves also while the member is stopped. */
    RosterMember member() throws IOException {
        final TrustDirectory directory = new TrustDirectory(!node.isGiven() && Files.exists(TrustDirectory.USUAL) ? TrustDirectory.USUAL
            : ofRunning());
        directory.readMember();
        return directory.member();
    }

    private Path ofRunning() throws IOException {
        final Path state;
        try {
            state = running().stateDirectory();
        } catch (final IOException e) {
            throw new IOException("run this command on a member of a cluster, which 'carillon init' begins. Here: " + e.getMessage(), e);
        }
        return MemberTrust.remembered(state).orElseThrow(() -> new IOException("this node was set up without 'carillon init' or 'carillon"
            + " join', so it has no roster. 'carillon secure' gives an open cluster one"));
    }
}
