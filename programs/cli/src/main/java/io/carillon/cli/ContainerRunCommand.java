// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;

/**
 * {@code carillon run}, whose work a script does. The launcher starts that script directly if "run" is its first word, so that no JVM
 * stands between a container and its signals. The script asks this class for its help.
 */
@Command(name = "run", modelTransformer = ContainerRunCommand.PassOptionsOn.class,
    customSynopsis = {"carillon run [mariadbd] [OPTION...]", "       carillon run endpoint [OPTION...]", "       carillon run secrets DIR",
        "       carillon run passwords", "       carillon run ready | live", "       carillon run COMMAND..."},
    description = {"Runs a node as the command of a container: the image's MariaDB or MySQL with these options, its sidecar, and an "
        + "endpoint. It takes the variables of MariaDB's and MySQL's images, which containers.md in the manual lists.",
        "'run endpoint' runs an endpoint without a server.",
        "'run secrets' makes certificates, passwords and a key for backups in DIR, unless they exist.",
        "'run passwords' gives root and the application's account the passwords of the container's variables, as after a restore.",
        "'run ready' and 'run live' ask the node or endpoint of this container, and print its answer.",
        "Any other command is run as it is."},
    footer = {"", "Examples:",
        "  $ carillon run mariadbd --max-connections=500",
        "  $ carillon run endpoint --hold=30s",
        "  $ carillon run secrets /secrets",
        "  $ carillon run ready",
        "  $ carillon run live"})
final class ContainerRunCommand implements Callable<Integer> {
    @Parameters(hidden = true)
    private final List<String> words = new ArrayList<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        final List<String> command = new ArrayList<>(List.of(System.getProperty("carillon.launcher"), "run"));
        command.addAll(words);
        return new ProcessBuilder(command).inheritIO().start().waitFor();
    }

    /** The options are those of the server or the endpoint. */
    static final class PassOptionsOn implements CommandLine.IModelTransformer {
        @Override
        public CommandSpec transform(final CommandSpec command) {
            command.parser().unmatchedOptionsArePositionalParams(true);
            return command;
        }
    }
}
