// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli;

import io.carillon.endpoint.process.EndpointOption;
import io.carillon.service.cli.Terminal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;

/** The generated part of docs/commands.md, from the same help as the man pages. Options that commands share stand once. */
final class CommandsPage {
    private final StringBuilder page = new StringBuilder();
    /** The rows of each kind of shared option. A command links to a kind only if it has all its rows, word for word. */
    private final Map<String, Map<String, String>> shared = new LinkedHashMap<>();

    private CommandsPage() {
    }

    static String text() {
        final CommandsPage commands = new CommandsPage();
        final CommandLine root = CommandTree.whole();
        commands.page.append("\n## Shared options\n");
        commands.addShared("Node", root.getSubcommands().get("status"), "--(dir|socket|state)=.*");
        commands.addShared("Login", root.getSubcommands().get("check"), "--(defaults-file|ask-password|ssl-).*|-u, .*");
        commands.addShared("Place", root.getSubcommands().get("log"), "--(from|key-file|s3-file|branch|allow-unencrypted).*");
        commands.addShared("Setup", root.getSubcommands().get("init"), "--(address|skip-doctor|dry-run|json).*");
        CommandGroup.ALL.forEach(group -> commands.addGroup(group, root));
        return commands.page.toString();
    }

    private void addShared(final String kind, final CommandLine model, final String labels) {
        final Map<String, String> rows = new CommandHelp(model.getCommandSpec()).arguments();
        rows.keySet().removeIf(label -> !label.matches(labels));
        shared.put(kind, rows);
        page.append("\n### ").append(kind).append(" options\n");
        addTable("option", rows);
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
        // The tables name each option. Only the synopsis shows that one may be repeated, so those stay.
        addBlock(command.synopses().stream().map(line -> line.replace(" [-hV]", "").replaceFirst("( \\[-\\S+](?= |$))+", " [OPTIONS]"))
            .toList());
        command.paragraphs().forEach(paragraph -> page.append('\n').append(Terminal.wrap("", 0, escaped(paragraph))));
        addBlock(command.examples().stream().map(example -> "$ " + example).toList());
        final Map<String, String> arguments = new LinkedHashMap<>(command.arguments());
        arguments.keySet().removeAll(Set.of("-h, --help", "-V, --version"));
        final List<String> links = new ArrayList<>();
        shared.forEach((kind, rows) -> {
            if (arguments.entrySet().containsAll(rows.entrySet())) {
                arguments.keySet().removeAll(rows.keySet());
                links.add("[%1$s](#%1$s-options)".formatted(kind.toLowerCase(Locale.ROOT)));
            }
        });
        if (command.spec().name().equals("endpoint")) { // EndpointSettingsTest sees to it that the reference has each of these.
            Stream.of(EndpointOption.values()).forEach(option -> arguments.remove(option.argument() + "=" + option.form()));
            links.add("[all settings of an endpoint](endpoint-reference.md#settings)");
        }
        page.append(links.isEmpty() ? "" : "\nFurther options: " + String.join(", ", links) + ".\n");
        addTable("argument", arguments);
        final Map<String, String> statuses = new LinkedHashMap<>(command.exitStatuses());
        statuses.values().removeIf(meaning -> meaning.matches("[Tt]he command line is wrong\\.?"));
        addTable("exit status", statuses);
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
