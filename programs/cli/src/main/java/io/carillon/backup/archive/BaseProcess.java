// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.archive;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Runs {@code carillon backup now}. A process of its own gives the memory of a base back when it ends. */
final class BaseProcess {
    private final Process process;
    private final FutureTask<String> lastLine;

    BaseProcess(final Path stateDirectory) throws IOException {
        process = new ProcessBuilder(System.getProperty("carillon.launcher", "carillon"), "backup", "now", "--dir",
            stateDirectory.toString(), "--quiet").redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
        lastLine = new FutureTask<>(() -> {
            try (BufferedReader errors = process.errorReader(StandardCharsets.UTF_8)) {
                return errors.lines().filter(line -> !line.isBlank()).reduce("", (_, later) -> later);
            }
        });
        Thread.ofPlatform().name("carillon-base-errors").daemon().start(lastLine);
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Why the process has failed, after it has exited; empty if it has succeeded. */
    String error() throws InterruptedException {
        final String status = "carillon backup now has exited with status " + process.exitValue();
        try {
            final String said = lastLine.get(5, TimeUnit.SECONDS).replaceFirst("^carillon: ", "");
            return process.exitValue() == 0 ? "" : said.isEmpty() ? status : said;
        } catch (final ExecutionException | TimeoutException reasonIsUnknown) {
            return process.exitValue() == 0 ? "" : status;
        }
    }
}
