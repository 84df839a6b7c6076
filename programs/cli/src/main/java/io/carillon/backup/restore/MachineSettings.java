// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import io.carillon.backup.base.ServerUser;
import io.carillon.backup.repository.BaseFacts;
import io.carillon.doctor.setup.NodeConfiguration;
import io.carillon.service.process.Programs;
import io.carillon.service.process.ServerOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * What a restore takes from this machine's my.cnf. The restore's server never reads that file itself, because the file names the logs,
 * sockets and ports of a node that may be running.
 */
public record MachineSettings(ServerOptions options) {
    static final String DEFAULTS_FILE = "--defaults-file=";
    /** Keys, plugins and tuning. None of them names a file that the server writes, but for a keyring. */
    private static final Pattern HARMLESS = Pattern.compile(String.join("|", "plugin_dir", "plugin_maturity", "lc_messages_dir",
        "(file|hashicorp|aws)_key_management_\\w+", "keyring_\\w+", "(innodb_|aria_)?encrypt\\w*", "binlog_encryption",
        "innodb_(io_capacity(_max)?|(read|write)_io_threads|flush_method|flush_neighbors|use_native_aio|open_files|numa_interleave)",
        "table_(open|definition)_cache", "open_files_limit", "thread_stack", "ft_stopword_file"));
    private static final Set<String> FOR_CLIENTS = Set.of("ssl_ca", "ssl_capath", "ssl_cert", "ssl_key", "ssl_cipher", "ssl_crl",
        "tls_version", "require_secure_transport", "bind_address", "skip_name_resolve", "max_connections");
    /** Beside a running node, a second server of the same size would exhaust the machine. */
    private static final Set<String> SIZES = Set.of("innodb_buffer_pool_size", "innodb_log_file_size", "innodb_redo_log_capacity");
    private static final List<String> DIRECTORIES = List.of("innodb_data_home_dir", "innodb_log_group_home_dir", "innodb_undo_directory",
        "aria_log_dir_path");

    /** Reads the file that {@code serverOptions} name, or else the usual files. */
    public static MachineSettings read(final List<String> serverOptions) throws IOException {
        final Optional<Path> file = serverOptions.stream().filter(option -> option.startsWith(DEFAULTS_FILE))
            .map(option -> Path.of(option.substring(DEFAULTS_FILE.length()))).findFirst();
        final boolean hasNone = serverOptions.contains("--no-defaults") || (file.isEmpty() && Programs.find("my_print_defaults").isEmpty());
        return new MachineSettings(hasNone ? ServerOptions.NONE : ServerOptions.read(file.orElse(null)));
    }

    /** Where this machine's server has its data. */
    public Path dataDirectory() {
        return NodeConfiguration.dataOf(options);
    }

    boolean isOwn(final Path data) throws IOException {
        return data.equals(dataDirectory())
            || (Files.exists(data) && Files.exists(dataDirectory()) && Files.isSameFile(data, dataDirectory()));
    }

    /** Root leaves a directory to the user who has it already. */
    ServerUser userFor(final Path data) throws IOException {
        if (ServerUser.usual().isOwn()) {
            return ServerUser.usual();
        }
        return Files.exists(data) && !ServerUser.owning(data).isOwn() ? ServerUser.owning(data)
            : new ServerUser(options.text("user", ServerUser.usual().name()));
    }

    /** The options for a server on {@code data}. A container restores into a folder of its data directory. */
    Map<String, String> inherited(final Path data, final boolean hasClients) throws IOException {
        final boolean replacesNode = isOwn(data) || data.startsWith(dataDirectory());
        final Map<String, String> taken = new LinkedHashMap<>();
        options.values().keySet().stream().filter(name -> HARMLESS.matcher(name).matches() || (replacesNode && SIZES.contains(name))
                || (hasClients && FOR_CLIENTS.contains(name)))
            .forEach(name -> taken.put(name, options.text(name, "")));
        final String keyrings = Arrays.stream(options.text("early_plugin_load", "").split(";")).filter(plugin -> plugin.contains("keyring"))
            .collect(Collectors.joining(";"));
        if (!keyrings.isEmpty()) {
            taken.put("early_plugin_load", keyrings);
        }
        return taken;
    }

    /** Throws if this machine's server would misread what is restored into its data directory. */
    void requireFit(final Path data, final BaseFacts base) throws IOException {
        if (!isOwn(data)) {
            return;
        }
        for (final String name : DIRECTORIES) {
            if (!isOwn(data.resolve(options.text(name, ".")).normalize())) {
                throw new RestoreHalt("my.cnf has " + name + "=" + options.text(name, "") + ", but a restore puts all files into " + data
                    + ". Remove that setting, or the server would mix the restored files with others");
            }
        }
        final String folding = base.settings().getOrDefault("lower_case_table_names", "0");
        if (!options.text("lower_case_table_names", "0").replace("ON", "1").equals(folding)) {
            throw new RestoreHalt("the backup's data needs lower_case_table_names=" + folding + ". Put that setting into my.cnf");
        }
    }
}
