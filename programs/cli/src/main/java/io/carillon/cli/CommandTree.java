// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli;

import io.carillon.cli.backup.ArchiverCommand;
import io.carillon.cli.demo.DemoNodeCommand;
import io.carillon.cli.setup.RecipeCommand;
import io.carillon.cli.sql.ScrubWorkerCommand;
import io.carillon.service.cli.RootCommand;
import io.carillon.sidecar.admin.Version;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Puts the commands of all {@link CommandGroup groups} below the word {@code carillon}. */
final class CommandTree {
    private static final String[] FOOTER = {"",
        "A command works on the only node of this machine, or else on a node of",
        "./quickstart. To choose a node, name its state directory with --dir.",
        "Commands that need SQL log in as ~/.my.cnf says, or else with your login name.",
        "On a node, check and repair need no account.",
        "To choose an account, use --defaults-file, or --user and --ask-password.",
        "", "Examples:",
        "  $ carillon status",
        "  $ carillon help check"};

    private CommandTree() {
    }

    static CommandLine whole() {
        final CommandLine root = RootCommand.with(Version.text(),
            Stream.concat(entries().map(CommandGroup.Entry::commandLine),
                Stream.of(DemoNodeCommand.class, ScrubWorkerCommand.class, ArchiverCommand.class, RecipeCommand.class)
                    .map(CommandLine::new)).toList());
        root.getCommandSpec().usageMessage().commandListHeading("").footer(FOOTER);
        root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> groupedList());
        return root;
    }

    /** The tree with only the command that the arguments name, since reading the options of all commands would delay each of them. */
    static CommandLine toRun(final String... arguments) {
        if (arguments.length > 0 && arguments[0].equals(RecipeCommand.NAME)) { // each start of a container waits for it
            return withOnly(new CommandLine(RecipeCommand.class));
        }
        return entries().filter(entry -> arguments.length > 0 && entry.name().equals(arguments[0])).findFirst()
            .map(entry -> withOnly(entry.commandLine())).orElseGet(CommandTree::whole);
    }

    private static CommandLine withOnly(final CommandLine command) {
        // The name of a user or a database may begin with '@', which then names no file of arguments.
        return RootCommand.with(Version.text(), List.of(command)).setExpandAtFiles(!RootCommand.logsIn(command));
    }

    private static Stream<CommandGroup.Entry> entries() {
        return CommandGroup.ALL.stream().flatMap(group -> group.entries().stream());
    }

    private static String groupedList() {
        final StringBuilder list = new StringBuilder();
        for (final CommandGroup group : CommandGroup.ALL) {
            list.append('\n').append(group.title()).append(":\n");
            group.entries().forEach(entry -> list.append("  %-13s %s%n".formatted(entry.name(), entry.summary())));
        }
        return list.toString();
    }
}
