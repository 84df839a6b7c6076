// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor;

import io.carillon.doctor.checks.Advice;
import io.carillon.service.cli.Terminal;
import io.carillon.sidecar.monitor.Level;

/** The findings for people. */
public final class AdviceText {
    private static final int LABEL = 10;

    private AdviceText() {
    }

    public static String of(final Advice advice, final String source, final Terminal terminal) {
        final StringBuilder out = new StringBuilder();
        final String indent = " ".repeat(LABEL);
        for (final Advice.Finding finding : advice.findings()) {
            final String level = finding.level().text();
            final String label = finding.level().name();
            final String head = terminal.paint(level, label) + indent.substring(label.length());
            out.append(Terminal.wrap(head, LABEL, finding.text()));
            if (!finding.remedy().isEmpty()) {
                out.append(Terminal.wrap(indent, LABEL, finding.remedy()));
            }
            if (!finding.type().isEmpty()) {
                out.append(indent).append("    ").append(terminal.bold(Terminal.printable(finding.type()))).append('\n');
            }
            out.append('\n');
        }
        advice.unchecked()
            .forEach(what -> out.append(Terminal.wrap("UNCHECKED ", LABEL, what.matches("(?s).*[.?]") ? what : what + ".")).append('\n'));
        if (advice.findings().stream().anyMatch(finding -> finding.subject().equals("configuration"))) {
            out.append(Terminal.wrap("", 0, "The server's settings are those of " + source + "."));
        }
        final long errors = advice.count(Level.ERROR);
        final long warnings = advice.count(Level.WARNING);
        final String clean = advice.unchecked().isEmpty() ? "No mistake was found." : "No mistake was found in what could be checked.";
        return out + (errors + warnings == 0 ? terminal.paint("ok", clean)
            : "Found " + errors + (errors == 1 ? " error and " : " errors and ") + warnings + (warnings == 1 ? " warning." : " warnings."))
            + "\n";
    }
}
