// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen;

import io.carillon.jepsen.checker.Model;
import io.carillon.jepsen.checker.Transaction;
import io.carillon.jepsen.history.HistoryFileException;
import io.carillon.jepsen.history.HistoryReader;
import io.carillon.jepsen.history.Operation;
import io.carillon.jepsen.workload.Finding;
import io.carillon.jepsen.workload.Shape;
import io.carillon.jepsen.workload.TransactionWorkload;
import io.carillon.wsrep.text.SavedText;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code carillon-jepsen check}: judges a history that somebody recorded. */
@Command(name = "check", mixinStandardHelpOptions = true, showDefaultValues = true,
    description = "Judges a history of transactions in Jepsen's form (EDN, one map for each operation) by all consistency models.")
final class CheckCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "FILE", description = "The history.")
    private Path file;

    @Option(names = "--registers", description = "Keys hold registers (:w, :r), not lists (:append, :r).")
    private boolean registers;

    @Override
    public Integer call() throws Exception {
        final List<Operation> history = HistoryReader.read(new StringReader(SavedText.read(file)), registers);
        if (history.stream().noneMatch(operation -> operation.function().equals(Transaction.FUNCTION))) {
            throw new HistoryFileException(file + " has no transactions: operations with :f :" + Transaction.FUNCTION);
        }
        final List<Finding> findings = new TransactionWorkload(registers, Shape.MIXED, 0).judge(history,
            Model.all().stream().map(Model::toString).toList());
        findings.forEach(finding -> FindingText.print(spec.commandLine().getOut(), finding));
        return findings.stream().allMatch(Finding::kept) ? 0 : 1;
    }
}
