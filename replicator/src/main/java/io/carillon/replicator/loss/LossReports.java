// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.loss;

import io.carillon.certification.log.Storage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;

/**
 * The reports that no operator has confirmed yet. They are in the file {@code losses}, one a line: the time, a space, the text.
 *
 * <p><b>Threading:</b> the engine's thread. The methods throw {@link UncheckedIOException} if the file cannot be used.
 */
public final class LossReports {
    /** The first reports explain the later ones, so the newest replaces only the last one. The error log has them all. */
    static final int REPORTS_MAX = 100;

    private final Storage storage;
    private final Path directory;
    private final Path file;
    private List<LossReport> reports;

    /** Reads the reports in the state directory {@code directory}. */
    public LossReports(final Storage storage, final Path directory) {
        this.storage = storage;
        this.directory = directory;
        file = directory.resolve("losses");
        reports = storage.exists(file) ? read() : List.of();
    }

    private List<LossReport> read() {
        try (FileChannel channel = storage.open(file, StandardOpenOption.READ)) {
            return new String(Channels.newInputStream(channel).readAllBytes(), StandardCharsets.UTF_8).lines()
                .filter(line -> !line.isBlank()).map(line -> line.split(" ", 2))
                .map(parts -> new LossReport(parts[0], parts.length > 1 ? parts[1] : "")).toList();
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot read the reports of lost commits in " + file + ": " + e.getMessage(), e);
        }
    }

    /** The reports, the oldest first. */
    public List<LossReport> all() {
        return reports;
    }

    /** Adds a report, which is on the disk when this returns. False if the same text stands already. */
    boolean add(final String text) {
        final String line = oneLine(text);
        if (reports.stream().anyMatch(report -> report.text().equals(line))) {
            return false;
        }
        final List<LossReport> more = new ArrayList<>(reports.subList(0, Math.min(reports.size(), REPORTS_MAX - 1)));
        more.add(new LossReport(Instant.now().truncatedTo(ChronoUnit.SECONDS).toString(), line));
        write(more);
        return true;
    }

    /** Names come from other nodes, and must not forge a line of the file or of the error log. */
    static String oneLine(final String text) {
        return text.replaceAll("\\p{Cntrl}", "?");
    }

    /** Removes all reports, and returns them. */
    public List<LossReport> confirm() {
        final List<LossReport> confirmed = reports;
        if (!confirmed.isEmpty()) {
            write(List.of());
        }
        return confirmed;
    }

    private void write(final List<LossReport> next) {
        final StringBuilder text = new StringBuilder();
        next.forEach(report -> text.append(report.time()).append(' ').append(report.text()).append('\n'));
        final Path draft = file.resolveSibling("losses.tmp");
        try {
            try (FileChannel channel = storage.open(draft, StandardOpenOption.CREATE, StandardOpenOption.WRITE,
                StandardOpenOption.TRUNCATE_EXISTING)) {
                final ByteBuffer bytes = StandardCharsets.UTF_8.encode(text.toString());
                while (bytes.hasRemaining()) {
                    channel.write(bytes, bytes.position());
                }
                storage.force(channel, true);
            }
            storage.move(draft, file);
            storage.forceDirectory(directory);
        } catch (final IOException e) {
            throw new UncheckedIOException("cannot write the reports of lost commits to " + file + ": " + e.getMessage(), e);
        }
        reports = List.copyOf(next);
    }
}
