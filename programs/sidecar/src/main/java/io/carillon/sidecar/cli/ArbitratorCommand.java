// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.cli;

import io.carillon.sidecar.process.ArbitratorConfig;
import io.carillon.sidecar.process.ArbitratorProcess;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code carillon arbitrator}: a member without data, as garbd is one. */
@Command(name = "arbitrator", mixinStandardHelpOptions = true, description = {
    "Runs a voting member without data, as garbd does. With two nodes and an arbitrator, any one of the three may fail.",
    "Options have garbd's names."},
    footer = {"", "Examples:",
        "  $ carillon arbitrator --address gcomm://n1,n2 --group shop"})
public final class ArbitratorCommand implements Callable<Integer> {
    @Option(names = {"-a", "--address"}, paramLabel = "URL", description = "The group: wsrep_cluster_address of its nodes.")
    private String address;

    @Parameters(arity = "0..1", paramLabel = "URL", description = "The same as --address.")
    private String group;

    @Option(names = {"-g", "--group"}, paramLabel = "NAME", description = "Its name: wsrep_cluster_name of its nodes.")
    private String groupName;

    @Option(names = {"-n", "--name"}, paramLabel = "NAME", description = "Name of this member; default: garb.")
    private String name;

    @Option(names = {"-o", "--options"}, paramLabel = "OPTIONS", description = "As wsrep_provider_options.")
    private String options;

    @Option(names = "--sst", paramLabel = "METHOD", description =
        "Make a node run its script wsrep_sst_METHOD, for example backup, then exit; status 0 means success.")
    private String sst;

    @Option(names = "--donor", paramLabel = "NAMES", description = "The node that runs the script; syntax as in wsrep_sst_donor.")
    private String donor;

    @Option(names = {"-l", "--log"}, paramLabel = "DIR", description = {
        "Keep the log of write sets in this directory, so that the arbitrator still has it after a restart.",
        "An existing file, or a name that ends in .log, gets the messages instead, as with garbd."})
    private String log;

    @Option(names = {"-w", "--workdir"}, paramLabel = "DIR", description =
        "Without --log: directory for the log of write sets until the arbitrator exits.")
    private String workdir;

    @Option(names = {"-c", "--cfg"}, paramLabel = "FILE", description =
        "Lines 'option = value' of these options: garbd's file, or Debian's /etc/default/garb.")
    private Path file;

    @Option(names = {"-d", "--daemon"}, description = "No effect: systemd, or another supervisor, keeps the arbitrator running.")
    private boolean daemon;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws Exception {
        final Map<String, String> given = new LinkedHashMap<>();
        put(given, "address", address == null ? group : address);
        put(given, "group", groupName);
        put(given, "name", name);
        put(given, "options", options);
        put(given, "sst", sst);
        put(given, "donor", donor);
        put(given, "log", log);
        put(given, "workdir", workdir);
        final ArbitratorConfig config;
        try {
            config = ArbitratorConfig.of(file, given);
        } catch (final IllegalArgumentException e) {
            if (file == null) {
                throw new ParameterException(spec.commandLine(), e.getMessage(), e);
            }
            spec.commandLine().getErr().println("carillon: " + e.getMessage());
            return CommandLine.ExitCode.USAGE;
        }
        try (MessageFile _ = config.messages() == null ? null : MessageFile.open(config.messages())) {
            return new ArbitratorProcess(config).run();
        }
    }

    private static void put(final Map<String, String> values, final String option, final String value) {
        if (value != null) {
            values.put(option, value);
        }
    }
}
