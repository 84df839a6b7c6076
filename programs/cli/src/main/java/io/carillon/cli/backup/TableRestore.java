// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.backup;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.carillon.backup.base.ServerPrograms;
import io.carillon.backup.base.StepProgress;
import io.carillon.backup.feed.Branch;
import io.carillon.backup.repository.Repository;
import io.carillon.backup.repository.RestorePoint;
import io.carillon.backup.repository.RestoreTarget;
import io.carillon.backup.restore.ScratchServer;
import io.carillon.backup.restore.ScratchSpace;
import io.carillon.backup.table.TableRescue;
import io.carillon.backup.time.TimeText;
import io.carillon.cli.node.NodeAddress;
import io.carillon.service.cli.Terminal;
import io.carillon.sidecar.monitor.Units;
import io.carillon.sql.StepFailure;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options and the course of {@code carillon restore --table}. */
@SuppressWarnings("FieldCanBeFinal") // picocli sets the options
final class TableRestore {
    /** What the other options of the command say. */
    record Order(NodeAddress node, PlaceOptions place, RestoreTarget target, String base, @Nullable Path serverProgram,
        List<String> serverOptions, Set<Long> accepted, Set<Long> skipped, boolean isDryRun, boolean isJson) {
    }

    @Option(names = "--table", paramLabel = "DATABASE.TABLE", description = "Copies only this table, into the running cluster.")
    private @Nullable String table;

    @Option(names = "--into", paramLabel = "DATABASE", description = "With --table: a new database, or one that lacks the table.")
    private @Nullable String into;

    @Mixin
    private final ScratchOptions scratch = new ScratchOptions();

    boolean isGiven() {
        return table != null || into != null || scratch.isGiven();
    }

    boolean isComplete() {
        return table != null && into != null;
    }

    void run(final Order order, final StepProgress progress, final PrintWriter out) throws IOException {
        final TableRescue rescue =
            TableRescue.prepare(PlaceOptions.stateDirectory(order.node), Objects.requireNonNull(table), Objects.requireNonNull(into));
        try (Repository repository = order.place.open(order.node)) {
            final Branch branch = ScratchOptions.branch(order.node, order.place, repository);
            final RestorePoint point = RestorePoint.resolve(repository, branch, order.target, order.base.isEmpty() ? null : order.base);
            rescue.requireFit(point.base().facts());
            final ServerPrograms programs =
                ScratchOptions.programs(order.node, point.base().facts(), order.serverProgram, order.serverOptions);
            try (ScratchSpace space = scratch.create(List.of(point.base()))) {
                if (order.isDryRun) {
                    print(order, point, new TableRescue.Rescued(rescue.target(), 0, List.of()), out);
                    return;
                }
                try (ScratchServer server = ScratchServer.start(repository, point, programs, space.directory("data"),
                    order.serverOptions, order.accepted, order.skipped, progress)) {
                    print(order, point, rescue.copyFrom(server.session(), progress), out);
                }
            }
        } catch (final StepFailure failure) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    private static void print(final Order order, final RestorePoint point, final TableRescue.Rescued copy, final PrintWriter out) {
        final String state = " as of seqno " + point.seqno() + (point.timeMs() == 0 ? "" : " (" + TimeText.show(point.timeMs()) + ")");
        if (order.isJson) {
            out.println(new ObjectMapper().createObjectNode().put("isComplete", !order.isDryRun).put("database", copy.table().database())
                .put("table", copy.table().name()).put("seqno", point.seqno()).put("base", point.base().id()).put("rows", copy.rows())
                .putPOJO("notes", copy.notes()).toPrettyString());
        } else if (order.isDryRun) {
            out.println("Nothing was changed. The restore would make " + copy.table() + state
                + ". Only the restore itself finds out whether the table existed then.");
        } else {
            out.println("Restored " + copy.table() + state + ", with " + Units.count(copy.rows())
                + (copy.rows() == 1 ? " row." : " rows."));
            copy.notes().stream().map(Terminal::printable).forEach(out::println);
        }
        out.flush();
    }
}
