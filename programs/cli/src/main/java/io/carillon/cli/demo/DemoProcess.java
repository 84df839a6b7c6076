// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.demo;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** One node of the demonstration: a process that is told what to do, line by line. */
final class DemoProcess implements AutoCloseable {
    private final String name;
    private final Process process;
    private final BufferedWriter to;
    private final BufferedReader from;
    private final Path log;

    /** Starts node number {@code nth}; its data is in a directory of its own and may be there already. */
    DemoProcess(final String name, final Path directory, final List<String> addresses, final int nth) throws IOException {
        this.name = name;
        log = directory.resolve(name + ".log");
        process = new ProcessBuilder(System.getProperty("carillon.launcher"), DemoNodeCommand.NAME, name,
            directory.resolve(name).toString(), addresses.get(nth), String.join(",", addresses))
            .redirectError(ProcessBuilder.Redirect.appendTo(log.toFile())).start();
        to = process.outputWriter();
        from = process.inputReader();
    }

    String name() {
        return name;
    }

    long pid() {
        return process.pid();
    }

    void say(final String line) throws IOException {
        to.write(line + "\n");
        to.flush();
    }

    /** The rest of the next line that begins with {@code word}. */
    String await(final String word) throws IOException {
        for (String line = from.readLine(); line != null; line = from.readLine()) {
            if (line.startsWith(word)) {
                return line.substring(word.length()).strip();
            }
        }
        throw new IOException(name + " has ended; the end of what it wrote:\n" + String.join("\n", java.nio.file.Files.readAllLines(log)));
    }

    /** What it answers to {@code line}. */
    String ask(final String line) throws IOException {
        say(line);
        return await("done");
    }

    void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** It leaves in order when there is nobody who could tell it something. */
    @Override
    public void close() throws IOException {
        to.close();
        process.onExit().join();
    }
}
