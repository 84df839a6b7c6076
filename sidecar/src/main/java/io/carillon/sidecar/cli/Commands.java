// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.cli;

import io.carillon.sidecar.admin.Version;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The command line: {@code carillon COMMAND ...}. */
@Command(name = "carillon", description = "Synchronous multi-master replication for MariaDB and MySQL.", mixinStandardHelpOptions = true,
    versionProvider = Commands.Versions.class,
    subcommands = {SidecarCommand.class, ArbitratorCommand.class, StatusCommand.class, RingCommand.class, ConflictsCommand.class,
        BlackBoxCommand.class, BootstrapCommand.class, RestartCommand.class, DrainCommand.class, OptionsCommand.class, SetCommand.class,
        DemoCommand.class, DemoNodeCommand.class, Commands.EndpointCommand.class, Commands.VersionCommand.class, SelfTestCommand.class,
        ConfirmLossCommand.class, DiscardDataCommand.class, DecryptCommand.class, Commands.CheckEntry.class, Commands.AlterEntry.class,
        Commands.DoctorEntry.class, AddressCommand.class, Commands.RunEntry.class,
        CommandLine.HelpCommand.class})
public final class Commands implements Callable<Integer> {
    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    /** Runs what the arguments ask for; the exit status. */
    public static int run(final String[] arguments) {
        return new CommandLine(new Commands()).setExecutionExceptionHandler(Commands::report).execute(arguments);
    }

    @Override
    public Integer call() {
        spec.commandLine().usage(System.err);
        return CommandLine.ExitCode.USAGE;
    }

    private static int report(final Exception failure, final CommandLine commandLine, final CommandLine.ParseResult result) {
        System.err.println("carillon: " + (failure.getMessage() == null ? failure.toString() : failure.getMessage()));
        return CommandLine.ExitCode.SOFTWARE;
    }

    /** For {@code --version}. */
    static final class Versions implements CommandLine.IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"carillon " + Version.text()};
        }
    }

    /** {@code carillon endpoint}, for the list of commands: the launcher runs another program for it. */
    @Command(name = "endpoint", description = "Runs the endpoint for applications, or asks it: status, sessions, drain, kill.")
    static final class EndpointCommand implements Callable<Integer> {
        @Override
        public Integer call() throws IOException {
            throw new IOException("bin/carillon runs the endpoint: lib/carillon-endpoint-*.jar");
        }
    }

    /** {@code carillon check}, for the list of commands: the launcher runs another program for it. */
    @Command(name = "check", description = "Compares the definitions, accounts and rows of all nodes, while clients write.")
    static final class CheckEntry implements Callable<Integer> {
        @Override
        public Integer call() throws IOException {
            throw new IOException("bin/carillon runs the check: lib/carillon-check-*.jar");
        }
    }

    /** {@code carillon alter}, for the list of commands: the launcher runs another program for it. */
    @Command(name = "alter", description = "Changes the indexes of a table, or rebuilds it, node after node while clients write to it.")
    static final class AlterEntry implements Callable<Integer> {
        @Override
        public Integer call() throws IOException {
            throw new IOException("bin/carillon runs this command: lib/carillon-check-*.jar");
        }
    }

    /** {@code carillon doctor}, for the list of commands: the launcher runs another program for it. */
    @Command(name = "doctor", description = "Looks for mistakes in the setup of this machine's node, whether it runs or not.")
    static final class DoctorEntry implements Callable<Integer> {
        @Override
        public Integer call() throws IOException {
            throw new IOException("bin/carillon runs this command: lib/carillon-doctor-*.jar");
        }
    }

    /** {@code carillon run}, for the list of commands: the launcher runs a script for it. */
    @Command(name = "run", description = "Runs a node or an endpoint as the command of a container, by the variables of MariaDB's image.")
    static final class RunEntry implements Callable<Integer> {
        @Override
        public Integer call() throws IOException {
            throw new IOException("bin/carillon runs this command: libexec/run/main");
        }
    }

    /** {@code carillon version}. */
    @Command(name = "version", description = "Prints the version.")
    static final class VersionCommand implements Callable<Integer> {
        @Override
        public Integer call() {
            System.out.println("carillon " + Version.text());
            return 0;
        }
    }
}
