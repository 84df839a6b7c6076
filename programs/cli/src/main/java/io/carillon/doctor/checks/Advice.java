// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.sidecar.monitor.Level;
import io.carillon.wsrep.text.Platform;
import java.io.IOException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** What the checks have found. */
public final class Advice {
    /**
     * One finding. A note is no mistake.
     *
     * @param subject that of the check that has found it.
     * @param text what is wrong, and what would hurt.
     * @param remedy what to do; it ends with a colon if there is something to type.
     * @param type a command, a statement or a line of a file; may be empty.
     */
    public record Finding(Level level, String subject, String text, String remedy, String type) {
    }

    private static final int LISTED_MAX = 10;

    private final List<Finding> findings = new ArrayList<>();
    private final List<String> unchecked = new ArrayList<>();
    private final Remedies remedies;
    private String subject = "";

    public Advice(final Remedies remedies) {
        this.remedies = remedies;
    }

    Remedies remedies() {
        return remedies;
    }

    /** The first of {@code names}, for the text of a finding. */
    static String listed(final List<String> names) {
        return String.join(", ", names.subList(0, Math.min(LISTED_MAX, names.size())))
            + (names.size() > LISTED_MAX ? " and " + (names.size() - LISTED_MAX) + " more" : "");
    }

    /** Runs {@code check}. If it cannot finish, the reason is listed, and the other checks still run. */
    public void take(final Examination check, final ExaminedMachine machine) {
        subject = check.subject();
        try {
            check.run(machine, this);
        } catch (final IOException | SQLException | IllegalArgumentException e) {
            unchecked(subject + ": " + e.getMessage());
        }
    }

    void add(final Level level, final String text, final String remedy, final String type) {
        findings.add(new Finding(level, subject, text, remedy, type));
    }

    /** The node does not start, or data can be lost or come to differ. */
    void error(final String text, final String remedy, final String type) {
        add(Level.ERROR, text, remedy, type);
    }

    void warning(final String text, final String remedy, final String type) {
        add(Level.WARNING, text, remedy, type);
    }

    /** A finding that {@code line} in the server's option file corrects. */
    void set(final Level level, final String text, final String line) {
        add(level, text, remedies.writeSetting(), line);
    }

    /** A finding that goes away with the server's {@code option}. */
    void remove(final Level level, final String text, final String option) {
        add(level, text, "Remove that line from " + remedies.optionFile() + ". This finds it:", remedies.findSetting(option));
    }

    /** An error that the latest version of {@code packageName} corrects. */
    void install(final String text, final String remedy, final String packageName) {
        if (remedies.supervisor().isContainer()) {
            error(text, "Use an image that has the latest " + packageName + ".", "");
        } else {
            error(text, remedy, Platform.OF_MACHINE.install(packageName));
        }
    }

    /** {@code what} could not be checked, and why. */
    public void unchecked(final String what) {
        unchecked.add(what);
    }

    /** The worst come first. */
    public List<Finding> findings() {
        return findings.stream().sorted(Comparator.comparing(Finding::level)).toList();
    }

    public List<String> unchecked() {
        return List.copyOf(unchecked);
    }

    public long count(final Level level) {
        return findings.stream().filter(finding -> finding.level == level).count();
    }
}
