// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.setup;

import com.google.protobuf.ByteString;
import io.carillon.doctor.program.ServerProgram;
import io.carillon.doctor.setup.NodeConfiguration;
import io.carillon.doctor.setup.ServerSession;
import io.carillon.endpoint.process.EndpointSettings;
import io.carillon.service.process.Programs;
import io.carillon.service.process.ServerOptions;
import io.carillon.setup.certificate.Encodings;
import io.carillon.setup.recipe.Product;
import io.carillon.setup.recipe.Recipe;
import io.carillon.setup.trust.TrustDirectory;
import io.carillon.sql.LoginOptions;
import io.carillon.sql.ServerAddress;
import io.carillon.wsrep.text.Platform;
import io.carillon.wsrep.tls.PemFile;
import io.carillon.wsrep.tls.TlsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/** The database server that a package has installed on this machine. */
record InstalledServer(ServerProgram program, Unit unit, Path optionDirectory) {
    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(10);

    static InstalledServer find() throws IOException {
        final ServerProgram program = ServerProgram.at(Programs.find("mariadbd").or(() -> Programs.find("mysqld")).orElseThrow(
            () -> new IOException("this machine has no database server. Install one first: "
                + Platform.OF_MACHINE.install("mariadb-server mariadb-backup"))));
        final List<String> directories = List.of(program.isMySql() ? "/etc/mysql/mysql.conf.d" : "/etc/mysql/mariadb.conf.d",
            "/etc/my.cnf.d", "/etc/mysql/conf.d");
        final Path directory = directories.stream().map(Path::of).filter(Files::isDirectory).findFirst().orElseThrow(
            () -> new IOException("the server has none of the usual directories for options: " + String.join(", ", directories)));
        for (final String name : program.isMySql() ? List.of("mysql", "mysqld") : List.of("mariadb")) {
            if (new Unit(name).exists()) {
                return new InstalledServer(program, new Unit(name), directory);
            }
        }
        throw new IOException("systemd has no unit for " + program.path() + ", or that unit is masked");
    }

    Product product() {
        return program.isMySql() ? Product.MYSQL : Product.MARIADB;
    }

    /** What the option files say now. */
    static NodeConfiguration configuration() throws IOException {
        return configurationOf(ServerOptions.read(null));
    }

    static NodeConfiguration configurationOf(final ServerOptions options) {
        return NodeConfiguration.of(options, ThisMachine.CONFIGURATION.resolve("carillon.conf"), EndpointSettings.USUAL_FILE, null);
    }

    /** Throws if the server does not run, or refuses the account. */
    static ServerSession logIn(final LoginOptions login) throws IOException, SQLException {
        final NodeConfiguration node = configuration();
        return new ServerSession(ServerAddress.ofSocket(node.dataDirectory().resolve(node.socket())), login.account(LOGIN_TIMEOUT));
    }

    static boolean hasOwnCertificate(final ServerOptions options) {
        return options.has("ssl_cert") && !Path.of(options.text("ssl_cert", "")).startsWith(TrustDirectory.USUAL);
    }

    /** The CAs by which joiners verify a MySQL server that keeps the operator's own certificate. */
    List<ByteString> ownAuthorities(final ServerOptions options) throws IOException {
        if (!program.isMySql() || !hasOwnCertificate(options)) {
            return List.of();
        }
        final String option = options.has("ssl_ca") ? "ssl_ca" : "ssl_cert";
        try {
            final List<X509Certificate> found = PemFile.read(option,
                NodeConfiguration.dataOf(options).resolve(options.text(option, "")).toString()).certificates();
            if (found.stream().noneMatch(one -> one.getSubjectX500Principal().equals(one.getIssuerX500Principal()))) {
                throw new IOException("other nodes could not verify this server's ssl_cert for a clone. Name a file with its root CA in"
                    + " ssl_ca, and repeat the command");
            }
            return found.stream().map(Encodings::der).map(ByteString::copyFrom).toList();
        } catch (final TlsException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** A file that is read later would silently undo settings, perhaps those that encrypt. */
    static void requireInForce(final Path file) throws IOException {
        requireInForce(file, ServerOptions.read(file), ServerOptions.read(null));
        requireInForce(file, ServerOptions.readSection(file, Recipe.SNAPSHOT_SECTION),
            ServerOptions.readSection(null, Recipe.SNAPSHOT_SECTION));
    }

    private static void requireInForce(final Path file, final ServerOptions written, final ServerOptions all) throws IOException {
        for (final String name : written.values().keySet()) {
            if (!all.has(name)) {
                throw new IOException("the server does not read " + file + ". Add the line '!includedir " + file.getParent()
                    + "/' at the end of my.cnf, and repeat the command");
            }
            if (!name.equals("plugin_load_add") && !all.text(name, "").equals(written.text(name, ""))) {
                throw new IOException("a later option file overrides " + name + " of " + file + ". Remove that later line, and repeat the"
                    + " command");
            }
        }
    }
}
