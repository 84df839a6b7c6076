// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.process;

import io.carillon.replicator.GroupUrl;
import io.carillon.wsrep.options.OptionException;
import io.carillon.wsrep.options.ProviderOptions;
import io.carillon.wsrep.text.ConfigurationFile;
import io.carillon.wsrep.text.SavedText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What an arbitrator is told when it starts, under garbd's names.
 *
 * @param name of this member.
 * @param address of the group, as {@code wsrep_cluster_address}.
 * @param group its name, as {@code wsrep_cluster_name}.
 * @param options provider options, in the syntax of {@code wsrep_provider_options}.
 * @param sst the backup that a member is to make, by {@code wsrep_sst_SST}; empty for none.
 * @param donor who is to make it; empty for anybody.
 * @param log directory of the log that outlives the process; null: what it holds is forgotten with it.
 * @param messages file to which log lines are added; null for the standard error output.
 * @param workdir where it is meanwhile; null for the system's directory of temporary files.
 */
public record ArbitratorConfig(String name, String address, String group, String options, String sst, String donor, Path log, Path messages,
    Path workdir) {
    private static final String ADDRESS = "address";
    private static final String GROUP = "group";
    private static final String OPTIONS = "options";
    private static final String LOG = "log";
    private static final String WORKDIR = "workdir";
    private static final Set<String> NAMES = Set.of("name", ADDRESS, GROUP, OPTIONS, "sst", "donor", LOG, WORKDIR, "daemon");
    private static final String SCHEME = "gcomm://";

    /** Those of {@code my.cnf}, and of Debian's {@code /etc/default/garb}. */
    private static final ConfigurationFile.Names FILE_NAMES = new ConfigurationFile.Names(Map.ofEntries(
        Map.entry("wsrep_cluster_address", ADDRESS), Map.entry("wsrep_cluster_name", GROUP), Map.entry("wsrep_node_name", "name"),
        Map.entry("wsrep_provider_options", OPTIONS), Map.entry("wsrep_sst_donor", "donor"),
        Map.entry("galera_nodes", ADDRESS), Map.entry("galera_group", GROUP), Map.entry("galera_options", OPTIONS),
        Map.entry("log_file", LOG), Map.entry("work_dir", WORKDIR)),
        Set.of(OPTIONS, "wsrep_provider_options", "galera_options"));

    /**
     * Reads {@code path}, with lines {@code name = value} as garbd's, if there is one, and {@code given} over it. Throws
     * {@link IllegalArgumentException} saying what is unknown or missing, and in which line.
     */
    public static ArbitratorConfig of(final Path path, final Map<String, String> given) {
        final Map<String, String> values = new TreeMap<>();
        if (path != null) {
            final ConfigurationFile file = readFile(path);
            for (final ConfigurationFile.Setting setting : file.settings()) {
                try {
                    check(setting.name(), setting.value());
                } catch (final OptionException | IllegalArgumentException e) {
                    throw file.bad(setting, e.getMessage(), e);
                }
                values.put(setting.name(), setting.value());
            }
        }
        values.putAll(given);
        for (final String name : List.of(ADDRESS, GROUP)) {
            if (values.getOrDefault(name, "").isBlank()) {
                throw new IllegalArgumentException((path == null ? "" : path + " does not set " + name + ": ")
                    + "an arbitrator needs --address (wsrep_cluster_address of the nodes) and --group (their wsrep_cluster_name), or a file"
                    + " with them: --cfg");
            }
        }
        final String log = values.getOrDefault(LOG, "");
        final boolean isFile = isFileOfMessages(log);
        final String own = values.getOrDefault("name", "");
        return new ArbitratorConfig(own.isBlank() ? "garb" : own, gcomm(values.get(ADDRESS)), values.get(GROUP),
            values.getOrDefault(OPTIONS, ""), values.getOrDefault("sst", ""), values.getOrDefault("donor", ""),
            isFile ? null : path(log), isFile ? path(log) : null, path(values.getOrDefault(WORKDIR, "")));
    }

    /** The file's settings under this program's names, whether they are complete or not. */
    public static ConfigurationFile readFile(final Path path) {
        return ConfigurationFile.read(path, FILE_NAMES);
    }

    private static void check(final String name, final String value) throws OptionException {
        switch (name) {
            case ADDRESS -> GroupUrl.parse(gcomm(value), 0);
            case OPTIONS -> new ProviderOptions().initialise(value);
            case LOG, WORKDIR -> path(value);
            default -> {
                if (!NAMES.contains(name)) {
                    throw new IllegalArgumentException("there is no option '" + name + "'; there are "
                        + String.join(", ", new TreeSet<>(NAMES)));
                }
            }
        }
    }

    /** garbd's {@code log} is a file, this program's a directory, which is there or is to be made. */
    private static boolean isFileOfMessages(final String log) {
        if (log.isBlank() || log.endsWith("/") || Files.isDirectory(Path.of(log))) {
            return false;
        }
        return Files.exists(Path.of(log)) || log.toLowerCase(Locale.ROOT).endsWith(".log");
    }

    /** {@code GALERA_NODES} has hosts only. */
    private static String gcomm(final String address) {
        final String text = SavedText.strip(address);
        return text.isEmpty() || text.contains("://") && !text.toLowerCase(Locale.ROOT).startsWith("tcp://") ? text : SCHEME + text;
    }

    private static Path path(final String text) {
        return text.isBlank() ? null : Path.of(text);
    }
}
