// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.sql;

import io.carillon.sidecar.admin.AdminSocket;
import io.carillon.sidecar.scrub.WorkerProcess;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The process that a sidecar starts for the scrub. */
@Command(name = WorkerProcess.COMMAND, hidden = true, description = "Compares the nodes for the sidecar that has started it.")
@SuppressWarnings("FieldCanBeFinal") // picocli sets the parameter
public final class ScrubWorkerCommand implements Callable<Integer> {
    @Parameters(paramLabel = "DIRECTORY", description = "The sidecar's state directory.")
    private Path directory = Path.of("");

    @Override
    public Integer call() throws InterruptedException {
        try {
            new ScrubWorker(new SidecarLink(AdminSocket.of(directory))).run();
            return 0;
        } catch (final UncheckedIOException sidecarIsGone) {
            return 1; // a sidecar that still runs reports this status, and the next one starts its own worker
        }
    }
}
