// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.doctor.setup.NodeConfiguration;
import io.carillon.endpoint.process.EndpointSettings;
import io.carillon.service.process.ShellWord;
import io.carillon.sidecar.process.SidecarConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;

/** The files of a standalone sidecar and of the endpoint. */
final class ConfigurationFilesCheck implements Examination {
    @Override
    public String subject() {
        return "configuration";
    }

    @Override
    public void run(final ExaminedMachine machine, final Advice advice) {
        final NodeConfiguration node = machine.configuration();
        read(node.sidecarFile(), SidecarConfig::read, "A sidecar that runs as a service", advice);
        read(node.endpointFile(), file -> EndpointSettings.of(file, Map.of()), "The endpoint", advice);
    }

    private static void read(final Path file, final Consumer<Path> reader, final String who, final Advice advice) {
        try {
            if (Files.exists(file)) {
                reader.accept(file);
            }
        } catch (final IllegalArgumentException e) {
            advice.error(e.getMessage() + ". " + who + " would not start.", "Correct that line:",
                "editor " + ShellWord.of(file.toString()));
        }
    }
}
