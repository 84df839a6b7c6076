// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.cli;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The word {@code carillon}. Each program puts its commands below it, so that all of them report errors in the same way. */
@Command(name = "carillon", description = "Synchronous multi-master replication for MariaDB and MySQL.", mixinStandardHelpOptions = true)
public final class RootCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    private RootCommand() {
    }

    /** Each of {@code commands} is what picocli takes as a subcommand: an annotated class, or a {@link CommandLine}. */
    public static CommandLine with(final String version, final List<?> commands) {
        final CommandLine root = new CommandLine(new RootCommand());
        commands.forEach(root::addSubcommand);
        setVersion(root, "carillon " + version + commit());
        return root.setCaseInsensitiveEnumValuesAllowed(true).setParameterExceptionHandler(RootCommand::reportMisuse)
            .setExecutionExceptionHandler((failure, command, parsed) -> reportFailure(failure, command));
    }

    /** Tells whether the command logs in at servers. */
    public static boolean logsIn(final CommandLine command) {
        return command.getCommandSpec().findOption("--ask-password") != null;
    }

    @Override
    public Integer call() {
        spec.commandLine().usage(spec.commandLine().getErr());
        return CommandLine.ExitCode.USAGE;
    }

    /** The launcher reads the commit from a file of the distribution, so that a jar changes only with its own sources. */
    private static String commit() {
        final String commit = System.getProperty("carillon.commit", "");
        return commit.isEmpty() ? "" : " (commit " + commit + ")";
    }

    private static void setVersion(final CommandLine command, final String version) {
        command.getCommandSpec().version(version);
        command.getSubcommands().values().forEach(subcommand -> setVersion(subcommand, version));
    }

    private static int reportMisuse(final ParameterException wrong, final String[] arguments) {
        final CommandLine command = wrong.getCommandLine();
        if (logsIn(command) && Arrays.stream(arguments).anyMatch(each -> each.matches("-p.*|--password.*"))) {
            // The parser's own message would repeat the password.
            command.getErr().println("carillon: other users can read a command line. Put the password into an option file, "
                + "or use --ask-password");
        } else {
            command.getErr().println("carillon: " + wrong.getMessage() + ". See " + command.getCommandSpec().qualifiedName() + " --help");
            CommandLine.UnmatchedArgumentException.printSuggestions(wrong, command.getErr());
        }
        return CommandLine.ExitCode.USAGE;
    }

    private static int reportFailure(final Exception failure, final CommandLine command) {
        command.getErr().println("carillon: " + (failure.getMessage() == null ? failure.toString() : failure.getMessage()));
        if (logsIn(command)) { // such a command reports all that it expects by itself, so this is an internal error
            failure.printStackTrace(command.getErr());
        }
        return command.getCommandSpec().exitCodeOnExecutionException();
    }
}
