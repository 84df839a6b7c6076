// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.backup;

import io.carillon.backup.repository.Expiry;
import io.carillon.backup.repository.Repository;
import io.carillon.backup.repository.Span;
import io.carillon.backup.repository.Timeline;
import io.carillon.cli.node.NodeAddress;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code carillon backup forget}. */
@Command(name = "forget", mixinStandardHelpOptions = true, description = {
    "Removes the backup of a branch that no cluster continues.",
    "A cluster expires only its own branch. What other branches share with the removed one stays."},
    footer = {"", "Examples:",
        "  $ carillon backup forget 5c1e9a2b --yes"})
final class BackupForgetCommand implements Callable<Integer> {
    /** A running cluster stores a mark each minute. */
    private static final Duration RECENT = Duration.ofMinutes(5);

    @Spec
    private CommandSpec spec;

    @Mixin
    private final NodeAddress node = new NodeAddress();

    @Mixin
    private final PlaceOptions place = new PlaceOptions();

    @Parameters(paramLabel = "BRANCH", description = "The branch to remove, or the beginning of its name.")
    private String name;

    @Option(names = "--yes", description = "Removes the branch. Without this option the command only shows it.")
    private boolean isConfirmed;

    @Option(names = "--force", description = "Removes it even if a cluster has written to it in the last five minutes.")
    private boolean isForced;

    @Override
    public Integer call() throws IOException {
        if (!place.branchText().isEmpty()) {
            throw new ParameterException(spec.commandLine(), "name the branch to remove only once, without --branch");
        }
        final PrintWriter out = spec.commandLine().getOut();
        try (Repository repository = place.open(node)) {
            final Timeline timeline = repository.timeline(repository.branch(name));
            if (!isForced && timeline.lastTimeMs() > System.currentTimeMillis() - RECENT.toMillis()) {
                throw new IOException("nothing was removed, because a cluster has written to this branch at "
                    + Span.time(timeline.lastTimeMs()) + ". If that cluster is gone, add --force");
            }
            BackupListCommand.print(timeline, out);
            if (isConfirmed) {
                new Expiry(timeline).forget();
            }
            out.println(isConfirmed ? "This branch is removed." : "Nothing was removed. Add --yes to remove this branch for good.");
        }
        out.flush();
        return 0;
    }
}
