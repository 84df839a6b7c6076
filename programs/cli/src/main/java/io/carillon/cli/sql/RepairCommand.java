// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.sql;

import io.carillon.check.repair.Repair;
import io.carillon.check.report.ProgressBar;
import io.carillon.service.cli.Terminal;
import io.carillon.service.process.ShellWord;
import io.carillon.sidecar.scrub.ScrubNews;
import io.carillon.sql.LoginOptions;
import io.carillon.sql.StepFailure;
import io.carillon.wsrep.Suspect;
import io.carillon.wsrep.text.Supervisor;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code carillon repair}: its command line, and its questions to the operator. */
@Command(name = "repair", sortOptions = false, usageHelpWidth = 120, abbreviateSynopsis = true,
    description = "Makes nodes that differ equal to the majority, while clients write. It shows its plan, asks, and saves what it "
        + "replaces. It rewrites rows where it can, and else has the node take a snapshot.",
    exitCodeListHeading = "Exit status:%n", exitCodeOnExecutionException = 3, exitCodeList = {
        "0:The nodes are equal, or were made equal.", "1:The nodes still differ.", "2:The command line is wrong.",
        "3:The repair has failed, or not everything could be compared."},
    footer = {"", "Examples:",
        "  $ carillon repair",
        "  $ carillon repair --table shop.stock --from n3 --yes"})
@SuppressWarnings({"FieldCanBeFinal", "UnusedVariable"}) // picocli sets the options, and reads the one for help
public final class RepairCommand implements Callable<Integer>, Repair.Operator {
    private static final DateTimeFormatter FILE_NAME =
        DateTimeFormatter.ofPattern("'carillon-repair-'uuuuMMdd-HHmmss'.sql'", Locale.ROOT).withZone(ZoneOffset.UTC);

    @Parameters(paramLabel = "SERVER", description = "HOST[:PORT], or the path of a server's socket, as for carillon check.")
    private List<String> addresses = new ArrayList<>();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Option(names = "--from", paramLabel = "NODE", description = "The name of the node that is right; default: the majority is.")
    private @Nullable String from;

    @Option(names = "--database", paramLabel = "NAME", description = "Repair only this database. May be repeated.")
    private List<String> databases = new ArrayList<>();

    @Option(names = "--table", paramLabel = "DATABASE.TABLE", description = "Repair only this table. May be repeated.")
    private List<String> tables = new ArrayList<>();

    @Option(names = "--dry-run", description = "Only show the plan.")
    private boolean isDryRun;

    @Option(names = {"-y", "--yes"}, description = "Carry the plan out without a question.")
    private boolean hasAgreed;

    @Option(names = "--rows-only", description = "Never have a node take a snapshot.")
    private boolean isRowsOnly;

    @Option(names = "--save-to", paramLabel = "FILE",
        description = "A new file for what is replaced; default: carillon-repair-DATE-TIME.sql in the current directory.")
    private @Nullable Path saveTo;

    @Option(names = "--restart-command", paramLabel = "COMMAND", description = "A shell command that restarts the server of the node "
        + "named $1 for its snapshot; default: the repair asks you to do that.")
    private @Nullable String restartCommand;

    @Option(names = "--wait", paramLabel = "SECONDS", defaultValue = "86400",
        description = "How long to wait for a node's restart and snapshot; default: ${DEFAULT-VALUE}.")
    private int waitS;

    @Option(names = "--max-load", paramLabel = "PERCENT", defaultValue = "50",
        description = "The share of the time in which each server runs a query of the repair; default: ${DEFAULT-VALUE}.")
    private int maxLoad;

    @Option(names = "--max-pause", paramLabel = "MILLISECONDS", defaultValue = "1000",
        description = "The longest that commits wait while some rows are rewritten; default: ${DEFAULT-VALUE}.")
    private int maxPauseMs;

    @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "60",
        description = "How long to wait for a silent node, and to retry a chunk; default: ${DEFAULT-VALUE}.")
    private int timeoutS;

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    private boolean help;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    private @Nullable SidecarLink sidecar;

    @Override
    public Integer call() throws InterruptedException {
        final ClusterOptions.Connector servers;
        try {
            ClusterCheckCommand.requireWithin("--max-load", maxLoad, 100);
            ClusterCheckCommand.requireWithin("--max-pause", maxPauseMs, ClusterCheckCommand.LONGEST_PAUSE_MS);
            ClusterCheckCommand.requireWithin("--timeout", timeoutS, ClusterCheckCommand.LONGEST_TIMEOUT_S);
            ClusterCheckCommand.requireWithin("--wait", waitS, Integer.MAX_VALUE);
            servers = cluster.connectorWithoutAccount(addresses, Duration.ofSeconds(timeoutS), used -> sidecar = used);
        } catch (final IllegalArgumentException wrong) {
            throw new CommandLine.ParameterException(spec.commandLine(), wrong.getMessage(), wrong);
        }
        final Repair.Settings settings = new Repair.Settings(databases, tables, from, !isRowsOnly,
            (saveTo != null ? saveTo : Path.of(FILE_NAME.format(Instant.now()))).toAbsolutePath(), Duration.ofMillis(maxPauseMs), maxLoad,
            Duration.ofSeconds(timeoutS), Duration.ofSeconds(waitS));
        return new Repair(settings, servers::connect, this, new ProgressBar(System.err, LoginOptions.terminal().isPresent())).run()
            .exitStatus();
    }

    @Override
    public void tell(final String line) {
        System.out.println(line);
        System.out.flush();
    }

    @Override
    public boolean agrees() {
        if (isDryRun || hasAgreed) {
            return !isDryRun;
        }
        if (LoginOptions.terminal().isEmpty()) {
            tell("Without a terminal, the plan is carried out only with --yes.");
        }
        return LoginOptions.terminal().map(console -> console.readLine("Carry this plan out? [y/N] "))
            .filter(answer -> answer.strip().matches("(?i)y(es)?")).isPresent();
    }

    @Override
    public void foundEqual(final List<Suspect> suspects, final List<String> nodes, final long beganMs) {
        if (sidecar == null) {
            return;
        }
        try {
            if (suspects.isEmpty()) {
                sidecar.tell(new ScrubNews.Round(nodes, beganMs, true, ""));
            }
            for (final Suspect suspect : suspects) {
                sidecar.tell(new ScrubNews.Compared(suspect, nodes, beganMs));
            }
        } catch (final IOException failure) {
            tell("Note: status may show the difference until the scrub has compared the nodes again: " + failure.getMessage() + ".");
        }
    }

    @Override
    public void restart(final String node, final boolean isMariaDb) throws StepFailure, InterruptedException {
        final String name = Terminal.printable(node);
        if (restartCommand == null) {
            tell(name + " has left the cluster. Restart its server, which then takes the snapshot. The repair waits for that:");
            tell("    " + Supervisor.ofMachine().restart(ShellWord.of(name), isMariaDb ? "mariadb" : "mysql"));
            return;
        }
        tell(name + " has left the cluster. Restarting its server, which then takes the snapshot.");
        try {
            final int status = new ProcessBuilder("/bin/sh", "-c", restartCommand, "sh", node).inheritIO().start().waitFor();
            if (status != 0) {
                throw new IOException("it has exited with status " + status);
            }
        } catch (final IOException failure) {
            throw new StepFailure("the command that restarts " + name + " has failed (" + failure.getMessage() + "). Restart that server, "
                + "and then run the repair again");
        }
    }
}
