// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.backup;

import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code carillon backup}: only holds its subcommands. */
@Command(name = "backup", mixinStandardHelpOptions = true, description = {
    "Lists, takes, verifies and removes backups.",
    "With carillon.backup set, the cluster archives every commit, and takes and expires bases by itself."},
    subcommands = {BackupNowCommand.class, BackupListCommand.class, BackupVerifyCommand.class, BackupForgetCommand.class},
    footer = {"", "Examples:",
        "  $ carillon backup --help"})
public final class BackupCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        spec.commandLine().usage(spec.commandLine().getErr());
        return CommandLine.ExitCode.USAGE;
    }
}
