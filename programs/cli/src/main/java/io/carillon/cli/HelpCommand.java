// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code carillon help}. Unlike picocli's own, it also reaches the commands below {@code endpoint}. */
@Command(name = "help", mixinStandardHelpOptions = true, description = "Shows a command's options and examples, or lists all commands.",
    footer = {"", "Examples:",
        "  $ carillon help endpoint drain"})
final class HelpCommand implements Callable<Integer> {
    @Parameters(paramLabel = "COMMAND", description = "A command, and perhaps one of its subcommands.")
    private final List<String> names = new ArrayList<>();

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        CommandLine command = CommandTree.whole();
        for (final String name : names) {
            if (command.getSubcommands().isEmpty()) {
                break; // the remaining words are arguments of that command
            }
            final CommandLine subcommand = command.getSubcommands().get(name);
            if (subcommand == null) {
                throw new ParameterException(command, "there is no command '" + name + "'");
            }
            command = subcommand;
        }
        command.usage(spec.commandLine().getOut());
        return 0;
    }
}
