// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.backup;

import io.carillon.backup.changes.RowCounts;
import io.carillon.backup.log.NodeLog;
import io.carillon.backup.table.TypedNames;
import io.carillon.backup.undo.Undo;
import io.carillon.backup.undo.UndoReport;
import io.carillon.cli.node.NodeAddress;
import io.carillon.cli.sql.OwnServerLogin;
import io.carillon.service.cli.Terminal;
import io.carillon.service.process.ShellWord;
import io.carillon.sql.LoginOptions;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code carillon undo}: its command line, and its report as text or JSON. */
@Command(name = "undo", sortOptions = false, usageHelpWidth = 120, abbreviateSynopsis = true,
    description = "Reverses committed transactions on all nodes, by one new transaction. It refuses if that could be inexact or overwrite "
        + "later work, and then names the restore that fits. Run it on a node, as root or as the server's user.",
    exitCodeListHeading = "Exit status:%n", exitCodeOnExecutionException = 3, exitCodeList = {
        "0:The transactions are undone, or the plan is shown.", "1:The undo is refused.", "2:The command line is wrong.",
        "3:The undo has failed.", "4:It is not known whether the undo has committed."},
    footer = {"", "Examples:",
        "  $ carillon undo 5012",
        "  $ carillon undo 5012 5013 --skip-changed --yes"})
@SuppressWarnings({"FieldCanBeFinal", "UnusedVariable"}) // picocli sets the options, and reads the one for help
public final class UndoCommand implements Callable<Integer> {
    private static final int PRINTED_ROWS_MAX = 20;

    private record Json(String outcome, List<Long> seqnos, List<RowCounts> tables, long changedRowCount,
        List<UndoReport.ChangedRow> changedRows, long undoSeqno, String reason, String message, List<String> restore) {
    }

    @Parameters(paramLabel = "SEQNO", arity = "1..*", description = "A transaction, as carillon log shows it. Several are undone together.")
    private List<Long> seqnos = new ArrayList<>();

    @Option(names = {"-y", "--yes"}, description = "Commit the reversal; default: only show the plan.")
    private boolean commits;

    @Option(names = "--skip-changed", description = "Leave the rows that have changed since as they are, and list them.")
    private boolean skipsChanged;

    @Option(names = "--allow-unencrypted", description = "Also read what was archived before the backup had a key.")
    private boolean allowsClear;

    @Option(names = "--json", description = "Print JSON.")
    private boolean printsJson;

    @Mixin
    private NodeAddress node = new NodeAddress();

    @Mixin
    private LoginOptions login = new LoginOptions();

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    private boolean help;

    @Spec
    private CommandSpec spec;

    private boolean hasArchive;
    private String nodeArgument = "";

    @Override
    public Integer call() {
        if (Collections.min(seqnos) < 1) {
            throw new ParameterException(spec.commandLine(), "seqnos begin with 1, so there is no " + Collections.min(seqnos));
        }
        final UndoReport report = undo();
        if (printsJson) {
            System.out.println(PrintableJson.of(new Json(report.outcome().name().toLowerCase(Locale.ROOT), seqnos, report.tables(),
                report.changedRowCount(), report.changedRows(), report.undoSeqno(), report.reason(), report.message(), restores(report))));
        } else {
            printRows(report);
            printOutcome(report);
        }
        return switch (report.outcome()) {
            case PLANNED, UNDONE -> 0;
            case REFUSED -> 1;
            case FAILED -> 3;
            case UNKNOWN -> 4;
        };
    }

    private UndoReport undo() {
        try (ChangeSources sources = new ChangeSources(PlaceOptions.ofNode(allowsClear), node)) {
            final Path state = PlaceOptions.stateDirectory(node);
            final NodeLog log = NodeLog.open(state);
            hasArchive = sources.hasArchive();
            nodeArgument = node.isGiven() ? " --dir " + ShellWord.of(state.toString()) : "";
            return new Undo(log, sources.withArchive(log), connect(state)).run(new TreeSet<>(seqnos), skipsChanged, commits);
        } catch (final IOException | StepFailure failure) {
            return UndoReport.failed(String.valueOf(failure.getMessage()));
        }
    }

    private Server connect(final Path state) throws IOException, StepFailure {
        try {
            return new OwnServerLogin(state).connect(login);
        } catch (final IllegalArgumentException wrong) {
            throw new ParameterException(spec.commandLine(), wrong.getMessage(), wrong);
        }
    }

    private List<String> restores(final UndoReport report) {
        final String restore = "carillon restore --before " + Collections.min(seqnos);
        if (!report.callsForRestore()) {
            return List.of();
        }
        return report.tablesToRestore().isEmpty() ? List.of(restore + " --datadir NEW_DIRECTORY" + nodeArgument)
            : report.tablesToRestore().stream()
                .map(table -> restore + " --table " + ShellWord.of(TypedNames.textOf(table)) + " --into rescued" + nodeArgument).toList();
    }

    private static void printRows(final UndoReport report) {
        if (!report.tables().isEmpty()) {
            say("Rows of the reversal:");
            report.tables().forEach(table -> say("    " + table));
        }
        if (report.changedRowCount() > 0) {
            say("Rows that have changed since" + (report.tables().isEmpty() ? ":" : ", and stay as they are:"));
            report.changedRows().stream().limit(PRINTED_ROWS_MAX)
                .forEach(row -> say("    " + row.table() + " (" + row.key() + "), by seqno " + row.seqno()));
        }
        if (report.changedRowCount() > PRINTED_ROWS_MAX) {
            say("    and " + (report.changedRowCount() - PRINTED_ROWS_MAX) + " more; --json lists up to " + UndoReport.LISTED_ROWS_MAX);
        }
    }

    private void printOutcome(final UndoReport report) {
        final String message = report.message().replaceFirst("\\.$", "") + ".";
        switch (report.outcome()) {
            case PLANNED -> say("Nothing was changed. Add --yes to commit this.");
            case UNDONE -> say("Undone. The reversal " + (report.undoSeqno() > 0 ? "has the seqno " + report.undoSeqno() + "."
                : "has an unknown seqno, since " + message));
            case REFUSED -> say("Refused: " + message);
            case FAILED -> System.err.println(Terminal.printable("carillon: " + message + " Nothing was changed."));
            case UNKNOWN -> System.err.println(Terminal.printable("carillon: it is not known whether the undo has committed: " + message
                + " Run it again on a healthy node. It is refused there if it has committed."));
        }
        if (report.callsForRestore()) {
            say("Nothing was changed. " + (hasArchive ? "To get the former data beside the present data:"
                : "This node has no carillon.backup. With a backup, this would bring the former data:"));
            restores(report).forEach(command -> say("    " + command));
        }
    }

    private static void say(final String line) {
        System.out.println(Terminal.printable(line));
    }
}
