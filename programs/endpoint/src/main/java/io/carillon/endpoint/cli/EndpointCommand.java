// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.cli;

import io.carillon.endpoint.process.EndpointOption;
import io.carillon.endpoint.process.EndpointProcess;
import io.carillon.endpoint.process.EndpointSettings;
import io.carillon.service.cli.RootCommand;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** {@code carillon endpoint}: the process itself. Its options are those of the configuration file. */
@Command(name = "endpoint", mixinStandardHelpOptions = true, sortOptions = false, abbreviateSynopsis = true,
    versionProvider = EndpointCommand.Versions.class, description = {
        "Runs the endpoint for applications: it speaks the MySQL protocol, and hides from clients what happens to the servers.",
        "Without a command it runs until it is stopped; the commands ask or tell a running one."},
    subcommands = {AskCommands.Status.class, AskCommands.Sessions.class, AskCommands.Drain.class, AskCommands.Kill.class},
    footer = {"", "Examples:",
        "  $ carillon endpoint --config /etc/carillon/endpoint.conf"})
public final class EndpointCommand implements Callable<Integer> {
    @Option(names = "--config", paramLabel = "FILE", description =
        "Lines 'option = value' of the options below, with _ for -; default: /etc/carillon/endpoint.conf, if that is there.")
    private @Nullable Path config;

    @Option(names = "--dir", paramLabel = "DIR", description = "The same as --state.")
    private @Nullable String directory;

    @Spec
    private CommandSpec spec;

    /** The word {@code carillon} with only this command below it. */
    public static CommandLine belowRoot() {
        return RootCommand.with(EndpointProcess.version(), List.of(commandLine()));
    }

    /** With all options. */
    public static CommandLine commandLine() {
        final CommandLine line = new CommandLine(new EndpointCommand());
        for (final EndpointOption option : EndpointOption.values()) {
            line.getCommandSpec().addOption(OptionSpec.builder(option.argument()).paramLabel(option.form()).type(String.class)
                .description(described(option)).build());
        }
        return line;
    }

    private static String described(final EndpointOption option) {
        final String help = option.help().replace("`", "");
        return Character.toUpperCase(help.charAt(0)) + help.substring(1)
            + (option.standard().isEmpty() ? "." : " (default: " + option.standard() + ").");
    }

    @Override
    public Integer call() throws Exception {
        final EndpointSettings settings;
        try {
            settings = EndpointSettings.of(config, given(spec.commandLine().getParseResult()));
        } catch (final IllegalArgumentException e) { // how the command is used is not the question
            spec.commandLine().getErr().println("carillon: " + e.getMessage());
            return CommandLine.ExitCode.USAGE;
        }
        return new EndpointProcess(settings).run();
    }

    private Map<EndpointOption, String> given(final ParseResult parsed) {
        final Map<EndpointOption, String> given = new EnumMap<>(EndpointOption.class);
        if (directory != null) {
            given.put(EndpointOption.STATE, directory);
        }
        for (final EndpointOption option : EndpointOption.values()) {
            final String value = parsed.matchedOptionValue(option.argument(), null);
            if (value != null) {
                given.put(option, value);
            }
        }
        return given;
    }

    /** For {@code --version}. */
    static final class Versions implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"carillon endpoint " + EndpointProcess.version()};
        }
    }
}
