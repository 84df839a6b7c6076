// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The parts of a command's help, without the layout for a terminal. Its footer ends with the line "Examples:" and the examples. */
record CommandHelp(CommandSpec spec) {
    private static final String EXAMPLES = "Examples:";
    private static final String PROMPT = "  $ ";

    boolean isRoot() {
        return spec.parent() == null;
    }

    String pageName() {
        return spec.qualifiedName("-");
    }

    String summary() {
        return paragraphs().getFirst().split("\\. |: ", 2)[0].replaceFirst("\\.$", "");
    }

    List<String> synopses() {
        final CommandLine.Help help = new CommandLine.Help(spec, CommandLine.Help.defaultColorScheme(CommandLine.Help.Ansi.OFF));
        return List.of(help.synopsis(0).strip().replaceAll("\\s+", " ").split(" (?=carillon )"));
    }

    List<String> paragraphs() {
        final String notes = Stream.of(spec.usageMessage().footer()).takeWhile(line -> !line.equals(EXAMPLES))
            .collect(Collectors.joining("\n"));
        return Stream.concat(Stream.of(String.join(" ", spec.usageMessage().description())), Stream.of(notes.split("\n\n")))
            .map(paragraph -> paragraph.strip().replace('\n', ' ')).filter(paragraph -> !paragraph.isEmpty()).toList();
    }

    List<String> examples() {
        return Stream.of(spec.usageMessage().footer()).filter(line -> line.startsWith(PROMPT))
            .map(line -> line.substring(PROMPT.length())).toList();
    }

    /** The descriptions of parameters and options, by their labels. */
    Map<String, String> arguments() {
        final Map<String, String> arguments = new LinkedHashMap<>();
        Stream.<ArgSpec>concat(spec.positionalParameters().stream(), spec.options().stream()).filter(argument -> !argument.hidden())
            .forEach(argument -> arguments.put(label(argument), String.join(" ", argument.description())));
        return arguments;
    }

    Map<String, String> exitStatuses() {
        return spec.usageMessage().exitCodeList();
    }

    List<CommandHelp> subcommands() {
        return spec.subcommands().values().stream().map(CommandLine::getCommandSpec).filter(one -> !one.usageMessage().hidden())
            .map(CommandHelp::new).toList();
    }

    private static String label(final ArgSpec argument) {
        if (!(argument instanceof OptionSpec option)) {
            return argument.paramLabel();
        }
        final String names = String.join(", ", option.names());
        return option.negatable() ? names.replace("--", "--[no-]") : names + (option.arity().max() > 0 ? "=" + option.paramLabel() : "");
    }
}
