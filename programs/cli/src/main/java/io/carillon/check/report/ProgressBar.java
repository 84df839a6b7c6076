// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.report;

import java.io.PrintStream;
import java.time.Duration;
import java.util.Locale;

/** One line that shows how many of the estimated rows are compared. It fits a terminal of 80 columns. */
public final class ProgressBar {
    private static final int BAR_WIDTH = 20;
    private static final int LINE_WIDTH = 79;
    private static final long REDRAW_NS = Duration.ofMillis(200).toNanos();

    private final PrintStream out;
    private final boolean isShown;
    private final long beganNs = System.nanoTime();
    private long drawnNs = beganNs - REDRAW_NS;
    private long total;
    private long ofEarlierTables;
    private long ofTable;
    private long doneInTable;
    private String table = "";

    public ProgressBar(final PrintStream out, final boolean isShown) {
        this.out = out;
        this.isShown = isShown;
    }

    public boolean isShown() {
        return isShown;
    }

    public void expect(final long estimatedRows) {
        total += estimatedRows;
    }

    public void beginTable(final String name, final long estimatedRows) {
        ofEarlierTables += ofTable;
        ofTable = estimatedRows;
        doneInTable = 0;
        table = name;
        advance(0);
    }

    public void advance(final long rows) {
        doneInTable += rows;
        final long now = System.nanoTime();
        if (!isShown || now - drawnNs < REDRAW_NS) {
            return;
        }
        drawnNs = now;
        // An estimate can be too low, so a table never counts for more than it.
        final double part = Math.min(0.99, (ofEarlierTables + Math.min(doneInTable, ofTable)) / (double) Math.max(1, total));
        final int filled = (int) (part * BAR_WIDTH);
        final Duration left = Duration.ofNanos((long) ((now - beganNs) * (1 - part) / Math.max(part, 0.01)));
        final String time = part < 0.01 ? "" : String.format(Locale.ROOT, "%d:%02d left  ", left.toMinutes(), left.toSecondsPart());
        draw(String.format(Locale.ROOT, "[%s%s] %2d%%  %s%s", "#".repeat(filled), "-".repeat(BAR_WIDTH - filled), (int) (part * 100), time,
            FindingsText.printable(table)));
    }

    /** Makes room for the report. */
    public void clear() {
        if (isShown) {
            draw("");
        }
    }

    private void draw(final String line) {
        out.print(String.format("\r%-" + LINE_WIDTH + "." + LINE_WIDTH + "s\r", line));
        out.flush();
    }
}
