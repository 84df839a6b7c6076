// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.changes;

import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.feed.FeedSupply;
import io.carillon.binlog.ChangeEvent;
import io.carillon.binlog.FramingEvents;
import io.carillon.binlog.RowEvents.UnreadableException;
import io.carillon.binlog.RowsEvent;
import io.carillon.binlog.WriteSetEvents;
import io.carillon.service.cli.Terminal;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

/** Prints the rows of a write set. The server's own tool decodes their values. It gets no statement, and no row of a system table. */
public final class RowPrinter {
    private static final String ROW_LINE = "### ";
    /** The tool is started anew after so many bytes, which bounds the memory for a write set of any size. */
    private static final int BATCH_BYTES = 8 << 20;

    /** Gives the command for a tool's name. */
    public interface ToolFinder {
        String commandOf(String tool) throws IOException;
    }

    private final ToolFinder programs;
    private final ChangeFilter filter;
    private final Consumer<String> out;

    public RowPrinter(final ToolFinder programs, final ChangeFilter filter, final Consumer<String> out) {
        this.programs = programs;
        this.filter = filter;
        this.out = out;
    }

    public void print(final FeedSupply supply, final long seqno) throws IOException, InterruptedException {
        try (ChangeCursor cursor = new ChangeCursor(supply, seqno)) {
            if (cursor.next(seqno) instanceof final FeedRecord.WriteSet writeSet) {
                printRows(cursor.events(writeSet));
            }
        } catch (final UnreadableException unreadable) {
            throw new IOException("the rows of seqno " + seqno + " cannot be shown, since it has " + unreadable.getMessage(), unreadable);
        }
    }

    private void printRows(final WriteSetEvents events) throws IOException, UnreadableException, InterruptedException {
        final ByteArrayOutputStream batch = new ByteArrayOutputStream();
        boolean isOfMySql = false;
        boolean hasHidden = false;
        for (ChangeEvent event = events.next(); event != null; event = events.next()) {
            if (event instanceof final RowsEvent rows && filter.includes(NamedTables.of(rows.table()))) {
                isOfMySql = rows.isOfMySql();
                if (rows.table().database().equalsIgnoreCase(NamedTables.SYSTEM_DATABASE)) {
                    hasHidden = true;
                } else {
                    batch.writeBytes(rows.asStatement());
                }
            }
            if (batch.size() >= BATCH_BYTES) {
                decode(batch, isOfMySql);
                batch.reset();
            }
        }
        if (batch.size() > 0) {
            decode(batch, isOfMySql);
        }
        if (hasHidden) {
            out.accept("Rows of the database mysql are not shown, since they may have passwords.");
        }
    }

    private void decode(final ByteArrayOutputStream events, final boolean isOfMySql) throws IOException, InterruptedException {
        final String program = programs.commandOf(isOfMySql ? "mysqlbinlog" : "mariadb-binlog");
        final Process tool = start(program);
        final FutureTask<Boolean> feeding = new FutureTask<>(() -> {
            try (OutputStream in = tool.getOutputStream()) {
                in.write(FramingEvents.magic());
                in.write(isOfMySql ? FramingEvents.mySqlFormatDescription() : FramingEvents.formatDescription());
                events.writeTo(in);
            }
            return true;
        });
        Thread.ofPlatform().daemon().start(feeding);
        try (BufferedReader lines = tool.inputReader(StandardCharsets.UTF_8)) {
            String error = "";
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith(ROW_LINE)) {
                    out.accept(Terminal.printable(line.substring(ROW_LINE.length())));
                } else if (line.regionMatches(true, 0, "ERROR", 0, "ERROR".length())) {
                    error = ": " + Terminal.printable(line);
                }
            }
            if (tool.waitFor() != 0 || !error.isEmpty()) {
                throw new IOException(program + " has not decoded the rows, and has exited with status " + tool.exitValue() + error);
            }
            feeding.get();
        } catch (final ExecutionException failure) {
            throw new IOException(program + " has not read all rows", failure);
        } finally {
            tool.destroy();
        }
    }

    private static Process start(final String program) throws IOException {
        try {
            return new ProcessBuilder(program, "--no-defaults", "--verbose", "--base64-output=decode-rows", "-").redirectErrorStream(true)
                .start();
        } catch (final IOException missing) {
            throw new IOException("--rows needs " + program
                + ", which cannot be started. Install it, or add its directory to PATH", missing);
        }
    }
}
