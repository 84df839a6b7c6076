// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.verify;

import io.carillon.backup.restore.ScratchServer;
import io.carillon.check.ClusterCheck;
import io.carillon.check.definitions.DefinitionKind;
import io.carillon.check.report.Difference;
import io.carillon.check.report.Findings;
import io.carillon.check.report.FindingsText;
import io.carillon.check.report.ProgressBar;
import io.carillon.check.rows.LocalTables;
import io.carillon.check.rows.TableCheck;
import io.carillon.check.rows.TableDigest;
import io.carillon.check.rows.TableLedger;
import io.carillon.check.rows.TableName;
import io.carillon.check.snapshot.CommonSnapshot;
import io.carillon.check.snapshot.Pace;
import io.carillon.check.snapshot.Steps;
import io.carillon.sql.LoginOptions;
import io.carillon.sql.Nodes;
import io.carillon.sql.Quoting;
import io.carillon.sql.ResultRow;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Looks at the data of scratch servers, with the code of {@code carillon check}. */
final class ScratchData {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);
    /** No commit waits in these servers, so a hold may last as long as the provider allows. */
    private static final Duration HOLD = Duration.ofSeconds(10);
    private static final int FULL_LOAD = 100;

    private final List<String> details = new ArrayList<>();

    List<String> details() {
        return details;
    }

    /** Returns the number of rows in the users' tables. */
    long readAll(final ScratchServer server) throws StepFailure {
        final Server session = server.session();
        try {
            long rows = 0;
            for (final ResultRow table : session.query("SELECT table_schema, table_name FROM information_schema.tables WHERE table_type "
                + "IN ('BASE TABLE', 'SYSTEM VERSIONED') AND table_schema NOT IN ('mysql', 'sys', 'performance_schema')")) {
                rows += TableDigest.of(session, new TableName(table.text("table_schema"), table.text("table_name"))).rows();
            }
            return rows;
        } finally {
            session.disconnect();
        }
    }

    void requireEqual(final ScratchServer replayed, final ScratchServer copied, final LocalTables local)
        throws IOException, StepFailure, InterruptedException {
        final Findings findings = new Findings();
        try (Nodes nodes = new Nodes(List.of(session(replayed, "the replayed archive"), session(copied, "the last base")))) {
            final CommonSnapshot snapshot = new CommonSnapshot(nodes, HOLD, new Pace(FULL_LOAD), findings);
            final ProgressBar bar = new ProgressBar(System.err, LoginOptions.terminal().isPresent());
            final Steps steps = new Steps(nodes, snapshot, findings, TIMEOUT);
            final TableCheck.Context context = new TableCheck.Context(nodes, snapshot, steps, findings, bar, 0, local);
            new ClusterCheck(context, new TableLedger(), List.of(), List.of()).run();
            bar.clear();
        } catch (final Steps.Abandoned failure) {
            findings.unchecked("the data", String.valueOf(failure.getMessage()));
        }
        final List<Difference> differences = findings.differences().stream().filter(difference -> !isOwnAccount(difference)).toList();
        differences.forEach(difference -> FindingsText.describe(difference, details));
        findings.notes().forEach(note -> details.add("Note: " + note));
        if (!differences.isEmpty()) {
            throw new IOException("the replayed archive and the last base differ, first in " + differences.getFirst().fullName()
                + ". A change that was not replicated causes that, and so do nodes that differ. Run carillon check");
        }
        if (!findings.reasonsOfUnchecked().isEmpty()) {
            throw new IOException("not everything could be compared: " + findings.reasonsOfUnchecked().getFirst());
        }
    }

    private static Server session(final ScratchServer server, final String name) throws StepFailure {
        final Server session = server.session();
        session.rename(name);
        return session;
    }

    private static boolean isOwnAccount(final Difference difference) {
        return difference.kind().equals(DefinitionKind.ACCOUNT.label())
            && difference.name().equals(Quoting.literal(ScratchServer.ACCOUNT) + "@'localhost'");
    }
}
