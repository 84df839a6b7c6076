// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.cluster;

import io.carillon.jepsen.environment.Place;
import io.carillon.jepsen.environment.ShellCommands;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The configuration file of a node. Where nothing else is asked for, MariaDB replicates with the settings of
 * {@code carillon init}: what is tested is what users are told to use. But snapshots use rsync, and isolation stays as the server
 * has it by default.
 */
final class ServerSettings {
    /** The system user as whom the servers run. */
    static final String USER = ShellCommands.isRoot() ? "mysql" : System.getProperty("user.name");
    /** What decides about consistency and durability; a test compares it with the recipe of the module common. */
    static final Map<String, String> DEFAULTS = Map.of(
        "binlog_format", "ROW",
        "default_storage_engine", "InnoDB",
        "innodb_flush_log_at_trx_commit", "1",
        "innodb_buffer_pool_size", "128M",
        "wsrep_on", "ON",
        "wsrep_sst_method", "rsync",
        "wsrep_slave_threads", "4",
        "skip_name_resolve", "ON");

    static final String MYSQL_PLUGIN = "libcarillon_mysql.so";
    static final String CLONE_PLUGIN = "mysql_clone.so";

    /** The same promises from stock MySQL. */
    private static final Map<String, String> MYSQL_DEFAULTS = Map.of(
        "plugin_load_add", MYSQL_PLUGIN + ";" + CLONE_PLUGIN,
        "wsrep", "FORCE_PLUS_PERMANENT",
        "gtid_mode", "ON",
        "enforce_gtid_consistency", "ON",
        "innodb_flush_log_at_trx_commit", "1",
        "sync_binlog", "1",
        "innodb_buffer_pool_size", "128M",
        "mysqlx", "OFF", // it would listen on all addresses
        "skip_name_resolve", "ON");

    private static final String LOGS = "logs";
    private static final String CERTIFICATES = "tls";
    private static final String CERTIFICATE = "cert.pem";
    private static final String KEY = "key.pem";

    private ServerSettings() {
    }

    /** The group talks by TLS; one certificate does for all nodes, whose directories stand in {@code root}. */
    static void makeCertificate(final Path root) {
        final Path tls = root.resolve(CERTIFICATES);
        ShellCommands.run("mkdir", tls.toString());
        ShellCommands.run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "30",
            "-subj", "/CN=carillon-jepsen", "-keyout", tls.resolve(KEY).toString(), "-out", tls.resolve(CERTIFICATE).toString());
        ShellCommands.run("chown", "-R", USER + ":", tls.toString());
    }

    /** The certificate of all nodes in {@code root}, which is its own authority. */
    static Path certificate(final Path root) {
        return root.resolve(CERTIFICATES).resolve(CERTIFICATE);
    }

    static Path key(final Path root) {
        return root.resolve(CERTIFICATES).resolve(KEY);
    }

    /** Where servers write their logs, which are kept. */
    static void makeLogs(final Path root) {
        ShellCommands.run("install", "--directory", "--owner=" + USER, root.resolve(LOGS).toString());
    }

    /** The log of the server with this directory. */
    static Path log(final Path directory) {
        return directory.resolveSibling(LOGS).resolve(directory.getFileName() + ".log");
    }

    /** The file's text for MariaDB; {@code more} replaces defaults or adds to them. */
    static String text(final Place own, final List<Place> all, final Path directory, final Path provider, final Map<String, String> more) {
        final Map<String, String> defaults = new TreeMap<>(DEFAULTS);
        defaults.put("wsrep_provider", provider.toString());
        return "[mariadb]\n" + lines(own, all, directory, defaults, more) + "[sst]\nsst-syslog=-1\nsst-log-archive=0\n";
    }

    /** The same for stock MySQL, which finds both plugins in the directory {@code plugins}. */
    static String mySqlText(final Place own, final List<Place> all, final Path directory, final Path plugins,
        final Map<String, String> more) {
        final Map<String, String> defaults = new TreeMap<>(MYSQL_DEFAULTS);
        defaults.put("plugin_dir", plugins.toString());
        defaults.put("secure_file_priv", "NULL"); // the default of Debian's build is a directory that only its package makes
        defaults.put("server_id", Integer.toString(all.indexOf(own) + 1));
        return "[mysqld]\n" + lines(own, all, directory, defaults, more);
    }

    private static String lines(final Place own, final List<Place> all, final Path directory, final Map<String, String> defaults,
        final Map<String, String> more) {
        final Map<String, String> settings = new TreeMap<>(defaults);
        settings.putAll(Map.of(
            "user", USER,
            "datadir", directory.resolve("data").toString(),
            // A server that starts deletes the temporary tables in its tmpdir.
            "tmpdir", directory.toString(),
            "socket", directory.resolve("sock").toString(),
            "pid_file", directory.resolve("pid").toString(),
            "log_error", log(directory).toString(),
            "bind_address", own.address(),
            "port", "3306"));
        final int nth = all.indexOf(own);
        settings.putAll(Map.of(
            "wsrep_cluster_name", "carillon-jepsen",
            "wsrep_cluster_address", "gcomm://" + all.stream().map(Place::address).collect(Collectors.joining(",")),
            "wsrep_node_name", own.name(),
            "wsrep_node_address", own.address(),
            // MariaDB's script listens on all addresses.
            "wsrep_sst_receive_address", own.address() + ":" + (4440 + nth)));
        settings.putAll(more);
        final Path tls = directory.resolveSibling(CERTIFICATES);
        final String options = "socket.ssl_cert=" + tls.resolve(CERTIFICATE) + ";socket.ssl_ca=" + tls.resolve(CERTIFICATE)
            + ";socket.ssl_key=" + tls.resolve(KEY) + ";base_host=" + own.address() + ";gmcast.listen_addr=tcp://" + own.address()
            + ":4567;ist.recv_addr=" + own.address();
        settings.merge("wsrep_provider_options", options, (given, ours) -> ours + ";" + given);
        settings.computeIfPresent("wsrep_provider_options", (name, value) -> '"' + value + '"');
        return settings.entrySet().stream().map(setting -> setting.getKey() + " = " + setting.getValue() + "\n")
            .collect(Collectors.joining());
    }
}
