// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import io.carillon.backup.base.DataSettings;
import io.carillon.backup.base.ServerPrograms;
import io.carillon.service.process.ServerOptions;
import io.carillon.service.process.UnixSockets;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.text.Platform;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The options of a restore's server, from the weakest to the strongest: those of my.cnf, of the base, of the operator, and those on which
 * the restore relies.
 *
 * @param port of a standby; 0 for the default.
 */
record ServerLaunch(ServerPrograms programs, MachineSettings machine, List<String> operatorsOptions, boolean isStandby, int port) {
    /** About what redo log, binary log and temporary tablespace add to a base. */
    static final long LOG_BYTES = 160L << 20;
    static final String FEED_SOCKET = "feed.sock";
    static final String OPTION_FILE = "server.cnf";
    static final String INIT_FILE = "init.sql";
    private static final String PLUGIN = "libcarillon_mysql.so";
    private static final String CLONE = "mysql_clone.so";

    boolean isMySql() {
        return programs.server().isMySql();
    }

    /** In a file, since some of these options are secrets. */
    String optionFile(final Path data) throws IOException {
        final StringBuilder text = new StringBuilder("[mysqld]\n");
        machine.inherited(data, isStandby).forEach((name, value) -> text.append("loose_").append(name).append("=\"")
            .append(value.replace("\\", "\\\\").replace("\"", "\\\"")).append("\"\n"));
        return text.toString();
    }

    /** A standby in the data directory of my.cnf is this machine's server, and listens where that would. */
    Path socket(final Path data, final Path runtime) throws IOException {
        final ServerOptions typed = ServerOptions.parse(String.join("\n", operatorsOptions));
        final Path usual = Path.of(typed.text("socket", machine.options().text("socket", Platform.OF_MACHINE.socket()))).toAbsolutePath();
        return isStandby && (typed.has("socket") || machine.isOwn(data)) && Files.isDirectory(usual.resolveSibling("."))
            && !UnixSockets.isListening(usual) ? usual : runtime.resolve("server.sock");
    }

    /** 0: the server has no network. */
    int port(final Path data) throws IOException {
        return port == 0 && isStandby && machine.isOwn(data) && !machine.options().has("skip_networking")
            ? Integer.parseInt(machine.options().text("port", "3306")) : port;
    }

    List<String> command(final RestoreState state, final Path data, final Path runtime, final Path socket) throws IOException {
        final List<String> words = new ArrayList<>(List.of(programs.server().path().toAbsolutePath().toString(),
            MachineSettings.DEFAULTS_FILE + runtime.resolve(OPTION_FILE), "--basedir=" + basedir()));
        if (isMySql()) {
            words.add("--plugin-dir=" + pluginDirectory(runtime));
        }
        words.addAll(DataSettings.serverOptions(state.base().facts()));
        words.addAll(tuning(runtime));
        operatorsOptions.stream().filter(option -> !option.startsWith(MachineSettings.DEFAULTS_FILE) && !option.equals("--no-defaults"))
            .forEach(words::add);
        words.addAll(List.of("--datadir=" + data, "--socket=" + socket, "--pid-file=" + runtime.resolve("pid"),
            "--log-error=" + data.resolve(RestoreDirectory.SERVER_LOG), "--init-file=" + runtime.resolve(INIT_FILE),
            port(data) == 0 ? "--skip-networking" : "--port=" + port(data), "--read-only", "--event-scheduler=OFF",
            "--relay-log=" + RestoreDirectory.LOGS + "relay",
            // The provider passes these addresses on to the restore, and nobody connects to them.
            "--wsrep-cluster-address=gcomm://127.0.0.1", "--wsrep-node-address=127.0.0.1", "--wsrep-node-name=restore",
            "--wsrep-provider-options=carillon.sidecar=unix:" + runtime.resolve(FEED_SOCKET)
                + ";carillon.sidecar_grace=PT24H;carillon.ddl.passing=no"));
        words.addAll(isMySql() ? ofMySql(data) : ofMariaDb(state));
        return words;
    }

    private Path basedir() throws IOException {
        return programs.server().path().toRealPath().resolve("../..").normalize();
    }

    /** The launcher names the directory of the distribution's libraries. */
    private static Path library(final String name) throws IOException {
        return Path.of(System.getProperty("java.library.path"), name).toRealPath();
    }

    /** MySQL loads plugins from one directory. If that lacks Carillon's plugin, a directory of links in {@code runtime} has them all. */
    private Path pluginDirectory(final Path runtime) throws IOException {
        final Path usual = Stream.of(machine.options().text("plugin_dir", ""), "lib/plugin", "lib/mysql/plugin", "lib64/mysql/plugin")
            .map(basedir()::resolve).filter(directory -> Files.exists(directory.resolve(CLONE))).findFirst()
            .orElseThrow(() -> new IOException("the plugins of " + programs.server().path() + " were not found. Set plugin_dir in my.cnf"));
        if (Files.exists(usual.resolve(PLUGIN)) && Files.isSameFile(usual.resolve(PLUGIN), library(PLUGIN))) {
            return usual;
        }
        final Path links = Files.createDirectory(runtime.resolve("plugin"));
        try (DirectoryStream<Path> plugins = Files.newDirectoryStream(usual, plugin -> !plugin.endsWith(PLUGIN))) {
            for (final Path plugin : plugins) {
                Files.createSymbolicLink(links.resolve(usual.relativize(plugin)), plugin);
            }
        }
        Files.createSymbolicLink(links.resolve(PLUGIN), library(PLUGIN));
        programs.user().give(links);
        return links;
    }

    /**
     * The archive has every commit, so the server need not force them to its disk. But MySQL then loses its position with the power, which
     * a standby must survive.
     */
    private List<String> tuning(final Path runtime) {
        final int appliers = Math.clamp(2L * Runtime.getRuntime().availableProcessors(), 4, 16);
        final List<String> words = new ArrayList<>(List.of("--tmpdir=" + runtime, "--max-allowed-packet=1G",
            "--log-bin-trust-function-creators", "--innodb-buffer-pool-load-at-startup=OFF", "--innodb-buffer-pool-dump-at-shutdown=OFF"));
        if (!isMySql()) {
            words.addAll(List.of("--wsrep-slave-threads=" + appliers, "--innodb-flush-log-at-trx-commit=0"));
        } else {
            words.addAll(List.of("--wsrep-slave-threads=" + appliers, "--innodb-log-writer-threads=OFF", "--secure-file-priv=NULL",
                "--innodb-flush-log-at-trx-commit=" + (isStandby ? 1 : 2), "--sync-binlog=" + (isStandby ? 1 : 0)));
        }
        return words;
    }

    /** Batches need the binary log off. By default the server would ignore DDL that fails. */
    private static List<String> ofMariaDb(final RestoreState state) throws IOException {
        final Path provider = library("libcarillon.so");
        final Gtid known = state.phase == RestoreState.Phase.STOPPED ? new Gtid(state.branch().history(), state.position) : Gtid.UNDEFINED;
        return List.of("--wsrep-on=ON", "--wsrep-provider=" + provider, "--wsrep-start-position=" + known, "--binlog-format=ROW",
            "--innodb-autoinc-lock-mode=2", "--skip-log-bin", "--wsrep-ignore-apply-errors=2", "--skip-slave-start",
            "--ignore-db-dirs=lost+found");
    }

    /** The plugin needs a binary log, but only its current file. */
    private static List<String> ofMySql(final Path data) {
        return List.of("--plugin-load-add=" + PLUGIN + ";" + CLONE, "--loose-mysqlx=OFF", "--gtid-mode=ON",
            "--enforce-gtid-consistency=ON", "--persisted-globals-load=OFF", "--skip-replica-start", "--wsrep-preserve-commit-order=ON",
            "--log-bin=" + data.resolve(RestoreDirectory.LOGS + "binlog"), "--max-binlog-size=32M", "--binlog-expire-logs-seconds=1",
            "--log-bin-index=" + data.resolve(RestoreDirectory.LOGS + "binlog.index"));
    }
}
