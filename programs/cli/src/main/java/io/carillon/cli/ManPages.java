// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.AutoComplete;
import picocli.CommandLine;

/** ManPages SHARE VERSION: writes the man pages and the shell completion from the commands' own help, below the directory SHARE. */
public final class ManPages {
    private final Path pages;
    private final String version;

    private ManPages(final Path pages, final String version) {
        this.pages = pages;
        this.version = version;
    }

    public static void main(final String[] arguments) throws IOException {
        final CommandLine all = CommandTree.whole();
        final Path share = Path.of(arguments[0]);
        Files.writeString(Files.createDirectories(share.resolve("bash-completion/completions")).resolve("carillon"),
            AutoComplete.bash("carillon", all));
        new ManPages(Files.createDirectories(share.resolve("man/man1")), arguments[1]).write(new CommandHelp(all.getCommandSpec()));
    }

    private void write(final CommandHelp command) throws IOException {
        final String name = command.pageName();
        final StringBuilder page = new StringBuilder(".TH " + name.toUpperCase(Locale.ROOT) + " 1 \"\" \"Carillon " + version + "\"\n");
        page.append(".SH NAME\n").append(text(name + " - " + command.summary()));
        page.append(".SH SYNOPSIS\n").append(lines(command.synopses()));
        page.append(".SH DESCRIPTION\n").append(text(String.join("\n\n", command.paragraphs())));
        page.append(section("OPTIONS", command.arguments()));
        page.append(command.subcommands().isEmpty() ? "" : ".SH COMMANDS\n");
        if (command.isRoot()) {
            for (final CommandGroup group : CommandGroup.ALL) {
                page.append(".SS ").append(text(group.title()));
                group.entries().forEach(entry -> page.append(item(name + "-" + entry.name() + "(1)", entry.summary())));
            }
        } else {
            command.subcommands().forEach(one -> page.append(item(one.pageName() + "(1)", one.summary() + ".")));
        }
        page.append(section("EXIT STATUS", command.exitStatuses()));
        page.append(".SH EXAMPLES\n").append(lines(command.examples()));
        page.append(".SH SEE ALSO\n").append(text((command.isRoot() ? "" : "carillon(1), ") + "/usr/share/doc/carillon/"));
        Files.writeString(pages.resolve(name + ".1"), page);
        for (final CommandHelp subcommand : command.subcommands()) {
            write(subcommand);
        }
    }

    private static String section(final String title, final Map<String, String> items) {
        final StringBuilder section = new StringBuilder(items.isEmpty() ? "" : ".SH " + title + "\n");
        items.forEach((label, description) -> section.append(item(label, description)));
        return section.toString();
    }

    private static String lines(final List<String> lines) {
        return lines.stream().map(ManPages::text).collect(Collectors.joining(".br\n"));
    }

    private static String item(final String label, final String description) {
        return ".TP\n.B " + text(label) + text(description);
    }

    /** As lines for roff, in which nothing is a request. An empty line begins a paragraph. */
    private static String text(final String plain) {
        return plain.isEmpty() ? "" : plain.strip().replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq")
            .replaceAll("(?m)^\\.", "\\\\&.").replace("\n\n", "\n.PP\n") + "\n";
    }
}
