// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli;

import io.carillon.cli.backup.BackupCommand;
import io.carillon.cli.backup.LogCommand;
import io.carillon.cli.backup.RestoreCommand;
import io.carillon.cli.backup.UndoCommand;
import io.carillon.cli.demo.DemoCommand;
import io.carillon.cli.node.BlackBoxCommand;
import io.carillon.cli.node.BootstrapCommand;
import io.carillon.cli.node.ConfirmLossCommand;
import io.carillon.cli.node.ConflictsCommand;
import io.carillon.cli.node.DecryptCommand;
import io.carillon.cli.node.DiscardDataCommand;
import io.carillon.cli.node.DrainCommand;
import io.carillon.cli.node.OptionsCommand;
import io.carillon.cli.node.RestartCommand;
import io.carillon.cli.node.RingCommand;
import io.carillon.cli.node.SetCommand;
import io.carillon.cli.node.StatusCommand;
import io.carillon.cli.roster.RemoveCommand;
import io.carillon.cli.roster.RosterCommand;
import io.carillon.cli.roster.RotateCommand;
import io.carillon.cli.roster.TokenCommand;
import io.carillon.cli.setup.InitCommand;
import io.carillon.cli.setup.JoinCommand;
import io.carillon.cli.setup.SecureCommand;
import io.carillon.cli.sql.AlterCommand;
import io.carillon.cli.sql.ClusterCheckCommand;
import io.carillon.cli.sql.DoctorCommand;
import io.carillon.cli.sql.RepairCommand;
import io.carillon.endpoint.cli.EndpointCommand;
import io.carillon.sidecar.cli.AddressCommand;
import io.carillon.sidecar.cli.ArbitratorCommand;
import io.carillon.sidecar.cli.SelfTestCommand;
import io.carillon.sidecar.cli.SidecarCommand;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/** The commands for one kind of task. A new command gets a line here; help, man pages and the manual follow this order. */
record CommandGroup(String title, List<Entry> entries) {
    static final List<CommandGroup> ALL = List.of(
        new CommandGroup("Setup", List.of(
            new Entry(InitCommand.class, "Makes this machine's server the first node of a secure cluster."),
            new Entry(JoinCommand.class, "Adds this machine to a cluster."),
            new Entry(TokenCommand.class, "Makes a token with which a machine joins."),
            new Entry(SecureCommand.class, "Encrypts a running cluster that was set up by hand."),
            new Entry(DoctorCommand.class, "Finds mistakes in the setup of this machine's node."),
            new Entry(OptionsCommand.class, "Explains what may be in wsrep_provider_options."),
            new Entry(SelfTestCommand.class, "Tests whether Carillon runs on this machine."),
            new Entry(DemoCommand.class, "Demonstrates replication with the embedded store."),
            new Entry(VersionCommand.class, "Prints the version."),
            new Entry(HelpCommand.class, "Shows a command's options and examples."))),
        new CommandGroup("Inspection", List.of(
            new Entry(StatusCommand.class, "Shows whether the cluster takes writes, and its problems."),
            new Entry(ClusterCheckCommand.class, "Compares the definitions, accounts and rows of all nodes."),
            new Entry(ConflictsCommand.class, "Shows the tables and rows on which transactions conflicted."),
            new Entry(RosterCommand.class, "Lists the members that have keys, and the open tokens."),
            new Entry(RingCommand.class, "Shows a node's links, members and past views."),
            new Entry(BlackBoxCommand.class, "Shows a node's last protocol events."))),
        new CommandGroup("Changes", List.of(
            new Entry(SetCommand.class, "Changes provider options of a running node."),
            new Entry(AlterCommand.class, "Changes a table's indexes or rebuilds it, node after node."),
            new Entry(DrainCommand.class, "Moves the clients of endpoints away from a server."),
            new Entry(RemoveCommand.class, "Takes a member out of the cluster, and bans its keys."),
            new Entry(RotateCommand.class, "Replaces the keys of all members."),
            new Entry(RestartCommand.class, "Replaces a standalone sidecar while its server runs."))),
        new CommandGroup("Backup and recovery", List.of(
            new Entry(BackupCommand.class, "Lists, takes, verifies and removes backups."),
            new Entry(LogCommand.class, "Shows who has changed which tables, and when."),
            new Entry(UndoCommand.class, "Reverses a transaction while the cluster runs."),
            new Entry(RestoreCommand.class, "Restores a backup to any second, or follows it as a standby."),
            new Entry(RepairCommand.class, "Makes nodes that differ equal again."),
            new Entry(BootstrapCommand.class, "Makes the connected nodes primary when others never return."),
            new Entry(DecryptCommand.class, "Prints an encrypted file of saved write sets as a binary log."),
            new Entry(ConfirmLossCommand.class, "Removes a node's reports of lost commits."),
            new Entry(DiscardDataCommand.class, "Replaces a node's databases with those of another cluster."))),
        new CommandGroup("Services", List.of(
            new Entry(SidecarCommand.class, "Runs the sidecar of one database server."),
            new Entry(EndpointCommand.class, "Runs the endpoint for applications, or asks a running one."),
            new Entry(ArbitratorCommand.class, "Runs a voting member without data."),
            new Entry(AddressCommand.class, "Holds the writer and reader addresses of this node."),
            new Entry(ContainerRunCommand.class, "Runs a node or an endpoint as the command of a container."))));

    /** {@code summary} is the command's one line in the list of commands. */
    record Entry(Class<?> type, String summary) {
        String name() {
            return type.getAnnotation(Command.class).name();
        }

        CommandLine commandLine() {
            // The endpoint takes its options from the table for its configuration file, not from annotations.
            return type == EndpointCommand.class ? EndpointCommand.commandLine() : new CommandLine(type);
        }
    }
}
