// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli;

import io.carillon.service.cli.Terminal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import picocli.CommandLine;

/** The generated part of docs/commands.md, from the same help as the man pages. */
final class CommandsPage {
    private final StringBuilder page = new StringBuilder();

    private CommandsPage() {
    }

    static String text() {
        final CommandsPage commands = new CommandsPage();
        final CommandLine root = CommandTree.whole();
        CommandGroup.ALL.forEach(group -> commands.addGroup(group, root));
        return commands.page.toString();
    }

    private void addGroup(final CommandGroup group, final CommandLine root) {
        page.append("\n## ").append(group.title()).append("\n\n| command | purpose |\n|---|---|\n");
        group.entries().forEach(entry -> page.append("| [`%1$s`](#carillon-%1$s) | %2$s |\n".formatted(entry.name(), entry.summary())));
        for (final CommandGroup.Entry entry : group.entries()) {
            addCommand(new CommandHelp(Objects.requireNonNull(root.getSubcommands().get(entry.name())).getCommandSpec()));
        }
    }

    private void addCommand(final CommandHelp command) {
        page.append("\n### ").append(command.spec().qualifiedName()).append('\n');
        addBlock(command.synopses());
        command.paragraphs().forEach(paragraph -> page.append('\n').append(Terminal.wrap("", 0, escaped(paragraph))));
        addBlock(command.examples().stream().map(example -> "$ " + example).toList());
        final Map<String, String> arguments = new LinkedHashMap<>(command.arguments());
        arguments.keySet().removeAll(Set.of("-h, --help", "-V, --version"));
        addTable("argument", arguments);
        addTable("exit status", command.exitStatuses());
        command.subcommands().forEach(this::addCommand);
    }

    private void addBlock(final List<String> lines) {
        page.append('\n');
        lines.forEach(line -> page.append(Terminal.wrap("    ", 4, line)));
    }

    private void addTable(final String heading, final Map<String, String> rows) {
        page.append(rows.isEmpty() ? "" : "\n| " + heading + " | meaning |\n|---|---|\n");
        // Renderers disagree about a bar within code in a table.
        rows.forEach((label, meaning) -> page.append("| `" + label.replace("|", "` or `") + "` | " + escaped(meaning) + " |\n"));
    }

    private static String escaped(final String plain) {
        return plain.replaceAll("[*|]", "\\\\$0").replace("<", "&lt;").replaceAll("(?<![\\w-])--[a-z][a-z-]*", "`$0`");
    }
}
