// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.sql;

import io.carillon.check.ClusterCheck;
import io.carillon.check.report.Difference;
import io.carillon.check.report.Findings;
import io.carillon.check.report.FindingsJson;
import io.carillon.check.report.FindingsText;
import io.carillon.check.report.ProgressBar;
import io.carillon.check.rows.LocalTables;
import io.carillon.check.rows.TableCheck;
import io.carillon.check.rows.TableLedger;
import io.carillon.check.snapshot.CommonSnapshot;
import io.carillon.check.snapshot.Pace;
import io.carillon.check.snapshot.Steps;
import io.carillon.sidecar.scrub.ScrubNews;
import io.carillon.sql.LoginOptions;
import io.carillon.sql.Nodes;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import io.carillon.wsrep.Suspect;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code carillon check}: its command line. */
@Command(name = "check", sortOptions = false, usageHelpWidth = 120, abbreviateSynopsis = true,
    description = "Compares the definitions, accounts and rows of a cluster's nodes, while clients write. It changes no data.",
    exitCodeListHeading = "Exit status:%n", exitCodeOnExecutionException = 3, exitCodeList = {
        "0:The nodes are equal.", "1:The nodes differ.", "2:The command line is wrong.",
        "3:No difference was found, but not everything could be compared."},
    footer = {"", "Examples:",
        "  $ carillon check",
        "  $ carillon check --defaults-file /etc/carillon/check.cnf",
        "  $ carillon check --user admin --ask-password --table shop.stock n1 n2 n3"})
@SuppressWarnings({"FieldCanBeFinal", "UnusedVariable"}) // picocli sets the options, and reads the one for help
public final class ClusterCheckCommand implements Callable<Integer> {
    static final int LONGEST_PAUSE_MS = 10_000;
    static final int LONGEST_TIMEOUT_S = 86_400;

    @Parameters(paramLabel = "NODE", description = "HOST[:PORT], or the path of a server's socket. Two or more: exactly these are "
        + "compared. One: all members that this server knows. Default: the server of --dir, of the option file, or of this machine.")
    private List<String> addresses = new ArrayList<>();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Option(names = "--database", paramLabel = "NAME", description = "Compare only this database. May be repeated.")
    private List<String> databases = new ArrayList<>();

    @Option(names = "--table", paramLabel = "DATABASE.TABLE", description = "Compare only this table. May be repeated.")
    private List<String> tables = new ArrayList<>();

    @Option(names = "--max-load", paramLabel = "PERCENT", defaultValue = "50",
        description = "The share of the time in which each server runs a query of the check; default: ${DEFAULT-VALUE}.")
    private int maxLoad;

    @Option(names = "--max-pause", paramLabel = "MILLISECONDS", defaultValue = "500",
        description = "The longest that commits wait while the nodes meet at one seqno; default: ${DEFAULT-VALUE}.")
    private int maxPauseMs;

    @Option(names = "--chunk-rows", paramLabel = "ROWS", description = "Rows per query; default: as many as take a tenth of a second.")
    private @Nullable Integer chunkRows;

    @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "60",
        description = "How long to wait for a silent node, and to retry a chunk; default: ${DEFAULT-VALUE}.")
    private int timeoutS;

    @Option(names = "--json", description = "Print the result as JSON.")
    private boolean json;

    @Option(names = "--progress", negatable = true, description = "Show a progress bar on standard error; default: on a terminal.")
    private @Nullable Boolean progress;

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    private boolean help;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    private @Nullable SidecarLink sidecar;

    @Override
    public Integer call() throws IOException, InterruptedException {
        final ClusterOptions.Connector servers;
        try {
            requireWithin("--max-load", maxLoad, 100);
            requireWithin("--max-pause", maxPauseMs, LONGEST_PAUSE_MS);
            requireWithin("--timeout", timeoutS, LONGEST_TIMEOUT_S);
            requireWithin("--chunk-rows", chunkRows == null ? 1 : chunkRows, Integer.MAX_VALUE);
            servers = cluster.connectorWithoutAccount(addresses, Duration.ofSeconds(timeoutS), used -> sidecar = used);
        } catch (final IllegalArgumentException wrong) {
            throw new CommandLine.ParameterException(spec.commandLine(), wrong.getMessage(), wrong);
        }
        final Findings findings = new Findings();
        final ProgressBar bar = new ProgressBar(System.err, progress != null ? progress : LoginOptions.terminal().isPresent());
        try (Nodes nodes = servers.connect(findings)) {
            final long beganMs = System.currentTimeMillis();
            check(nodes, findings, bar);
            tellScrub(nodes, findings, beganMs);
        } catch (final StepFailure | Steps.Abandoned failure) {
            findings.unchecked("the cluster", String.valueOf(failure.getMessage()));
        }
        bar.clear();
        System.out.print(json ? FindingsJson.of(findings) : FindingsText.of(findings));
        return findings.result().exitStatus();
    }

    private void check(final Nodes nodes, final Findings findings, final ProgressBar bar) throws Steps.Abandoned, InterruptedException {
        if (!nodes.areOfOneSeries()) {
            findings.note("The servers are of different series. Tables, columns and rows are compared among all nodes; other "
                + "definitions and accounts only among the nodes of one series.");
        }
        final CommonSnapshot snapshot = new CommonSnapshot(nodes, Duration.ofMillis(maxPauseMs), new Pace(maxLoad), findings);
        final Steps steps = new Steps(nodes, snapshot, findings, Duration.ofSeconds(timeoutS));
        new ClusterCheck(new TableCheck.Context(nodes, snapshot, steps, findings, bar, chunkRows == null ? 0 : chunkRows, LocalTables.NONE),
            new TableLedger(), databases, tables).run();
    }

    /** The scrub confirms a difference itself, since it leaves out the tables that may stay local. */
    private void tellScrub(final Nodes nodes, final Findings findings, final long beganMs) {
        if (sidecar == null) {
            return;
        }
        try {
            if (findings.result() == Findings.Result.EQUAL && databases.isEmpty() && tables.isEmpty() && nodes.areOfOneSeries()) {
                sidecar.tell(new ScrubNews.Round(nodes.all().stream().map(Server::name).toList(), beganMs, true, ""));
            }
            for (final Suspect suspect : findings.differences().stream().map(Difference::suspect).distinct().toList()) {
                sidecar.tell(new ScrubNews.Suspected(suspect));
            }
        } catch (final IOException failure) {
            findings.note("Status does not show this result: " + failure.getMessage() + ".");
        }
    }

    static void requireWithin(final String option, final int value, final int highest) {
        if (value < 1 || value > highest) {
            throw new IllegalArgumentException(option + " is " + value + ", and must be from 1 to " + highest);
        }
    }
}
