// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.backup;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.carillon.backup.base.ServerPrograms;
import io.carillon.backup.base.StepProgress;
import io.carillon.backup.feed.Branch;
import io.carillon.backup.repository.Repository;
import io.carillon.backup.repository.Timeline;
import io.carillon.backup.repository.Verification;
import io.carillon.backup.restore.ScratchServer;
import io.carillon.backup.restore.ScratchSpace;
import io.carillon.backup.verify.BackupVerifier;
import io.carillon.cli.node.NodeAddress;
import io.carillon.service.cli.Terminal;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code carillon backup verify}: its command line. */
@Command(name = "verify", mixinStandardHelpOptions = true, description = {
    "Proves by a restore that the backup works, on any machine.",
    "It restores the last base but one, replays the archive up to the last base, and compares the result with that base. "
        + "The result is stored in the place, and all nodes show it."},
    exitCodeListHeading = "%nExit status:%n", exitCodeOnExecutionException = 3, exitCodeList = {"0:The backup has passed.",
        "1:The backup has failed.", "2:The command line is wrong.", "3:The verification could not begin, or its result was not stored."},
    footer = {"", "Examples:",
        "  $ carillon backup verify",
        "  $ carillon backup verify --from /mnt/backup --scratch-dir /srv/scratch"})
@SuppressWarnings("FieldCanBeFinal") // picocli sets the options
final class BackupVerifyCommand implements Callable<Integer> {
    @Mixin
    private final NodeAddress node = new NodeAddress();

    @Mixin
    private final PlaceOptions place = new PlaceOptions();

    @Mixin
    private final ScratchOptions scratch = new ScratchOptions();

    @Option(names = "--server-program", paramLabel = "PATH", description = "A mariadbd or mysqld of the backup's series.")
    private @Nullable Path serverProgram;

    @Option(names = "--accept", paramLabel = "SEQNO", split = ",", description = "Continues after DDL that ends unlike in the cluster.")
    private Set<Long> accepted = new TreeSet<>();

    @Option(names = "--json", description = "Prints the result as JSON.")
    private boolean json;

    @Parameters(paramLabel = "SERVER_OPTION", description = "After --: options for the scratch servers.")
    private List<String> serverOptions = new ArrayList<>();

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (serverOptions.stream().anyMatch(option -> !option.startsWith("--"))) {
            throw new ParameterException(spec.commandLine(), "a word belongs to no option. Name a place with --from");
        }
        final StepProgress progress = new StepProgress(spec.commandLine().getErr(), Terminal.detect().hasColour());
        try (Repository repository = place.open(node)) {
            final Timeline timeline = timeline(repository);
            final BackupVerifier.Outcome outcome = verify(repository, new BackupVerifier(repository, timeline, progress), progress);
            print(outcome);
            repository.putVerification(timeline.branch(), outcome.verification());
            return outcome.verification().error().isEmpty() ? 0 : 1;
        }
    }

    private Timeline timeline(final Repository repository) throws IOException {
        final Branch branch = ScratchOptions.branch(node, place, repository);
        final List<Timeline> all = branch == null ? repository.timelines() : List.of(repository.timeline(branch));
        if (all.size() != 1) {
            throw new IOException(repository + (all.isEmpty() ? " has no backup. Name the place exactly as carillon.backup does"
                : " has several branches. Choose one with --branch:" + all.stream().map(each -> "\n  " + each.branch())
                    .collect(Collectors.joining())));
        }
        return all.getFirst();
    }

    private BackupVerifier.Outcome verify(final Repository repository, final BackupVerifier verifier, final StepProgress progress)
        throws IOException, InterruptedException {
        if (verifier.bases().isEmpty()) {
            return verifier.withoutRestore();
        }
        final ServerPrograms programs = ScratchOptions.programs(node, verifier.bases().getLast().facts(), serverProgram, serverOptions);
        try (ScratchSpace space = scratch.create(verifier.bases())) {
            final BackupVerifier.Outcome outcome = verifier.run((point, directory) ->
                ScratchServer.start(repository, point, programs, directory, serverOptions, accepted, Set.of(), progress), space);
            if (space.isInterrupted()) {
                throw new IOException("the verification was interrupted");
            }
            return outcome;
        } finally {
            progress.clear();
        }
    }

    private void print(final BackupVerifier.Outcome outcome) {
        final PrintWriter out = spec.commandLine().getOut();
        final Verification result = outcome.verification();
        if (json) {
            out.println(new ObjectMapper().createObjectNode().put("passed", result.error().isEmpty()).put("compared", outcome.isCompared())
                .put("summary", result.summary()).put("error", result.error()).putPOJO("details", outcome.details()));
        } else {
            Stream.concat(outcome.details().stream(), Stream.of(result.summary(),
                result.error().isEmpty() ? "The backup has passed." : "The backup has FAILED: " + result.error()))
                .filter(line -> !line.isEmpty()).map(Terminal::printable).forEach(out::println);
        }
        out.flush();
    }
}
