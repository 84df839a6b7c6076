// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.roster;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.carillon.service.cli.Terminal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;

/** What a command has done and found, as lines for people or as one JSON document. With JSON, the lines go to standard error. */
public final class Transcript {
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final boolean isJson;
    private final boolean isDryRun;
    private final List<String> steps = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final Map<String, Object> document = new LinkedHashMap<>();

    /** The message of its exception is for the operator. */
    @FunctionalInterface
    public interface Action {
        void run() throws IOException;
    }

    public Transcript(final boolean isJson, final boolean isDryRun) {
        this.isJson = isJson;
        this.isDryRun = isDryRun;
        document.put("dryRun", isDryRun);
        document.put("steps", steps);
        document.put("notes", notes);
    }

    /** Between two looks at something that a command waits for. */
    public static void pause() {
        LockSupport.parkNanos(POLL_NS);
    }

    public boolean isDryRun() {
        return isDryRun;
    }

    /** Runs the whole command, and returns its exit status. */
    public int conclude(final Action command) throws IOException {
        try {
            command.run();
            if (isDryRun) {
                say("This was a dry run, which has changed nothing.");
            }
        } catch (final IOException | UncheckedIOException | IllegalArgumentException e) {
            final String reason = e instanceof FileSystemException ? e.toString() : String.valueOf(e.getMessage());
            System.err.println("carillon: " + printable(reason));
            document.put("error", reason);
        }
        if (isJson) {
            System.out.println(new ObjectMapper().writeValueAsString(document));
        }
        return document.containsKey("error") ? 1 : 0;
    }

    /** Every change is made through this method, so a dry run makes none. */
    public void step(final String what, final Action change) throws IOException {
        steps.add(what);
        say("==> " + what);
        if (!isDryRun) {
            change.run();
        }
    }

    /** Whether a dry run has left out this step. */
    public boolean hasOnlyPlanned(final String step) {
        return isDryRun && steps.contains(step);
    }

    /** Something that the operator should know, also where a program reads the result. */
    public void note(final String text) {
        notes.add(text);
        say(text);
    }

    public void say(final String lines) {
        (isJson ? System.err : System.out).println(printable(lines));
    }

    /** A field of the JSON document, and the lines that people get in its place. */
    public void result(final String field, final Object value, final String lines) {
        document.put(field, value);
        if (!isJson && !lines.isEmpty()) {
            say(lines);
        }
    }

    private static String printable(final String lines) {
        return lines.lines().map(Terminal::printable).collect(Collectors.joining("\n"));
    }
}
