// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.backup;

import io.carillon.backup.archive.Archiver;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The process that a sidecar starts to archive its log. */
@Command(name = "archiver", hidden = true, description = "Archives the log of the sidecar that has started it.")
public final class ArchiverCommand implements Callable<Integer> {
    @Parameters(paramLabel = "DIRECTORY", description = "The sidecar's state directory.")
    private Path directory;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Archiver.run(directory, new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)), System.out);
        return 0;
    }
}
