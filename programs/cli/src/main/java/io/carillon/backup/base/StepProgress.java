// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import io.carillon.service.cli.Terminal;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Locale;

/** Says what a base or a restore does, how far it is, and how long that step will still take. */
public final class StepProgress {
    private static final int LINE_WIDTH = 79;

    private final PrintWriter out;
    private final boolean isTerminal;
    private String step = "";
    private long total;
    private long beganNs;
    private long shownNs;

    /** A terminal gets one line that is redrawn, and a log gets a line every ten seconds. */
    public StepProgress(final PrintWriter out, final boolean isTerminal) {
        this.out = out;
        this.isTerminal = isTerminal;
    }

    public synchronized void say(final String line) {
        clear();
        out.println(Terminal.printable(line));
        out.flush();
    }

    public synchronized void begin(final String name, final long amount) {
        say(name);
        step = name;
        total = amount;
        beganNs = System.nanoTime();
        shownNs = beganNs;
    }

    public synchronized void reach(final long done) {
        final long nowNs = System.nanoTime();
        if (done >= total) {
            total = 0; // what is reported after the end of a step is not about that step
        }
        if (done <= 0 || done >= total || nowNs - shownNs < Duration.ofMillis(isTerminal ? 250 : 10_000).toNanos()) {
            return;
        }
        shownNs = nowNs;
        final Duration left = Duration.ofNanos((long) ((nowNs - beganNs) * ((total - done) / (double) done)));
        final String line = String.format(Locale.ROOT, "%d%%, %d:%02d:%02d left", done * 100 / total, left.toHours(), left.toMinutesPart(),
            left.toSecondsPart());
        if (isTerminal) {
            draw("  " + line);
        } else {
            say(step + ": " + line);
        }
    }

    /** Makes room for other output. */
    public synchronized void clear() {
        if (isTerminal) {
            draw("");
        }
    }

    private void draw(final String line) {
        out.print("\r" + line + " ".repeat(LINE_WIDTH - line.length()) + "\r");
        out.flush();
    }
}
