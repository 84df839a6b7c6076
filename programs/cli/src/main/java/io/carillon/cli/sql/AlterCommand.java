// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.sql;

import io.carillon.check.alter.Cancellation;
import io.carillon.check.alter.Refused;
import io.carillon.check.alter.RollingChange;
import io.carillon.check.alter.StatementReader;
import io.carillon.check.alter.TableChange;
import io.carillon.check.report.Findings;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code carillon alter}: its command line. It logs in and finds the nodes as the check does. */
@Command(name = "alter", sortOptions = false, usageHelpWidth = 120,
    customSynopsis = {"carillon alter [OPTIONS] STATEMENT [NODE...]", "       carillon alter [OPTIONS] --abandon [NODE...]"},
    description = "Adds or drops indexes of a table, or rebuilds it, on one node after the other, while clients write to that table. "
        + "After an interruption, run the same command again.",
    exitCodeListHeading = "Exit status:%n", exitCodeOnExecutionException = AlterCommand.STOPPED, exitCodeList = {
        "0:All nodes have the change; with --dry-run, they can get it.", "1:The change is refused, and no node was changed.",
        "2:The command line is wrong.", "3:The command has stopped. Run it again to continue."},
    footer = {"", "Examples:",
        "  $ carillon alter --dry-run 'ALTER TABLE shop.t ADD INDEX by_b (b)'",
        "  $ carillon alter --defaults-file /etc/carillon/check.cnf 'OPTIMIZE TABLE shop.t'"})
@SuppressWarnings({"FieldCanBeFinal", "UnusedVariable"}) // picocli sets the options, and reads the one for help
public final class AlterCommand implements Callable<Integer> {
    static final int STOPPED = 3;
    private static final int REFUSED = 1;
    private static final int LONGEST_TIMEOUT_S = 86_400;
    /** How long Ctrl-C waits for the statement's rollback and the release of the leases, which else expire by themselves. */
    private static final int CLEAN_UP_S = 10;

    @Parameters(paramLabel = "STATEMENT [NODE...]", hideParamSyntax = true, description = "ALTER TABLE, CREATE INDEX, DROP INDEX or "
        + "OPTIMIZE TABLE. A node is HOST[:PORT], or the path of a server's socket. Name all nodes, or one that knows the others; default: "
        + "the server of --dir, of the option file, or of this machine.")
    private List<String> words = new ArrayList<>();

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Option(names = {"-D", "--database"}, paramLabel = "NAME", description = "The table's database, if the statement does not name it.")
    private @Nullable String database;

    @Option(names = "--dry-run", description = "Try the statement on an empty copy of the table, and show what would run on each node.")
    private boolean isDryRun;

    @Option(names = "--no-drain", description = "Do not move the clients of endpoints away. They wait while their node is changed.")
    private boolean skipsDrain;

    @Option(names = "--allow-absent-nodes", description = "Go on although a node that is down will not get the change by itself.")
    private boolean allowsAbsentNodes;

    @Option(names = "--abandon", description = "Give up an interrupted change, so that the nodes accept other DDL on its table again.")
    private boolean abandons;

    @Option(names = "--timeout", paramLabel = "SECONDS", defaultValue = "60", description = "How long to wait for a drain, and for a node "
        + "that is silent or not synced; default: ${DEFAULT-VALUE}. The statement itself has no limit.")
    private int timeoutS;

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    private boolean help;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    private final Cancellation cancellation = new Cancellation();

    @Override
    public Integer call() {
        final ClusterOptions.Connector connector;
        try {
            ClusterCheckCommand.requireWithin("--timeout", timeoutS, LONGEST_TIMEOUT_S);
            if (abandons ? isDryRun : words.isEmpty()) {
                throw new IllegalArgumentException(abandons ? "--abandon has no dry run" : "the statement is missing");
            }
            if (!abandons && words.size() > 1 && words.getFirst().matches("\\p{Alpha}+")) {
                throw new IllegalArgumentException("put the statement between quotes, as one argument");
            }
            connector = cluster.connector(words.subList(abandons ? 0 : 1, words.size()), Duration.ofSeconds(timeoutS));
        } catch (final IllegalArgumentException wrong) {
            throw new CommandLine.ParameterException(spec.commandLine(), wrong.getMessage(), wrong);
        }
        final CompletableFuture<Boolean> ended = cancelAtSignal();
        try {
            run(connector);
            return 0;
        } catch (final Refused refusal) {
            System.err.println("carillon: " + refusal.getMessage());
            return REFUSED;
        } catch (final StepFailure failure) {
            System.err.println("carillon: " + failure.getMessage() + "\nThe command has stopped. Run it again to continue.");
            return STOPPED;
        } catch (final InterruptedException signal) {
            System.err.println("carillon: interrupted. Run the command again to continue.");
            return STOPPED;
        } finally {
            ended.complete(true);
        }
    }

    private void run(final ClusterOptions.Connector connector) throws Refused, StepFailure, InterruptedException {
        final Duration timeout = Duration.ofSeconds(timeoutS);
        if (abandons) {
            RollingChange.abandon(discover(connector), timeout, cancellation, System.out);
        } else {
            final TableChange change = StatementReader.read(words.getFirst(), database);
            RollingChange.run(discover(connector), change,
                new RollingChange.Settings(isDryRun, !skipsDrain, allowsAbsentNodes, timeout), cancellation, System.out);
        }
    }

    /** The servers, whose sessions are closed again. One that is named and down is left out, as an absent node. */
    private static List<Server> discover(final ClusterOptions.Connector connector) throws Refused, InterruptedException {
        final Findings findings = new Findings();
        try {
            final List<Server> servers = connector.connect(findings).all();
            servers.forEach(Server::disconnect);
            return servers;
        } catch (final StepFailure failure) {
            throw new Refused(String.valueOf(failure.getMessage()).replace(" to compare", ""));
        } finally {
            findings.reasonsOfUnchecked().forEach(reason -> System.err.println("carillon: " + reason));
        }
    }

    /** Ctrl-C and SIGTERM cancel the command, and the process waits until the returned future is completed. */
    private CompletableFuture<Boolean> cancelAtSignal() {
        final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            cancellation.cancel();
            ended.completeOnTimeout(false, CLEAN_UP_S, TimeUnit.SECONDS).join();
        }));
        return ended;
    }
}
