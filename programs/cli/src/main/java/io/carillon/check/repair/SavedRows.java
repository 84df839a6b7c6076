// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.repair;

import io.carillon.check.report.Difference;
import io.carillon.check.report.FindingsText;
import io.carillon.check.rows.DifferingRows;
import io.carillon.check.rows.RowLiterals;
import io.carillon.check.rows.TableName;
import io.carillon.sql.Server;
import io.carillon.sql.StepFailure;
import io.carillon.wsrep.file.WholeFile;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The file in which a repair keeps what it replaces, as SQL. Only its owner can read it, and it is made when it is first needed. */
final class SavedRows implements AutoCloseable {
    private static final String HEADER = "-- What carillon repair has replaced. Read this file, and run only the statements that you "
        + "want on all nodes.\nSET NAMES utf8mb4, " + RowLiterals.SETTINGS + ";\n";

    private final Path path;
    private @Nullable FileChannel file;
    private Writer out = Writer.nullWriter();

    SavedRows(final Path path) {
        this.path = path;
    }

    /** Fails with an {@link UncheckedIOException}, as all methods do. An existing file is never overwritten. */
    void open() {
        if (file != null) {
            return;
        }
        try {
            file = FileChannel.open(path, Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            out = new BufferedWriter(Channels.newWriter(file, StandardCharsets.UTF_8));
            write(HEADER);
            WholeFile.force(path.toAbsolutePath().resolveSibling(""));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean isOpen() {
        return file != null;
    }

    void addRows(final String node, final TableName table, final String condition, final String insert, final List<String> rows) {
        comment(node + " had these rows of " + table + " WHERE " + condition);
        rows.forEach(row -> write(insert + row + ";\n"));
        force();
    }

    /** Saves what a snapshot would replace of one item. An account is left out, since its definition has the hashes of passwords. */
    void add(final Server node, final RepairPlan.Item item) throws StepFailure {
        final Difference difference = item.difference();
        final DifferingRows rows = item.rows();
        final String definition = item.groupOf(item.node()).definition();
        if (rows != null) {
            addRows(node, rows.table(), rows.condition());
        } else if (definition != null) {
            comment(node.name() + " had its own " + difference.kind() + " " + difference.fullName());
            definition.lines().forEach(line -> write("--   " + FindingsText.printable(line) + "\n"));
            if (difference.kind().equals("table")) {
                addRows(node, new TableName(Objects.requireNonNull(difference.database()), difference.name()), "TRUE");
            }
        }
    }

    private void addRows(final Server node, final TableName table, final String condition) throws StepFailure {
        final RowLiterals literals = RowLiterals.of(node, table);
        comment(node.name() + " had these rows of " + table + " WHERE " + condition);
        literals.read(node, " WHERE " + condition, (row, isExact) -> write(literals.insert() + row + ";\n"));
    }

    /** A name may have a line break, after which the rest would be a statement. */
    private void comment(final String text) {
        write("\n-- " + FindingsText.printable(text) + "\n");
    }

    private void write(final String text) {
        try {
            out.write(text);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void force() {
        try {
            out.flush();
            Objects.requireNonNull(file).force(false);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        try {
            out.close();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
