// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

import java.io.Console;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Where a command connects and as whom, from the command line and the option file. Wrong input is an IllegalArgumentException. */
public final class LoginOptions {
    private static final String USUAL_PORT = "3306";

    @Option(names = "--defaults-file", paramLabel = "FILE",
        description = "An option file whose section [client] has user, password, host, port, socket or the options for TLS; "
            + "default: ~/.my.cnf.")
    private @Nullable Path file;

    @Option(names = {"-u", "--user"}, paramLabel = "NAME", description = "The account; default: the option file's, or your login name.")
    private @Nullable String user;

    @Option(names = "--ask-password", description = "Ask for the password on the terminal.")
    private boolean asksPassword;

    @Option(names = "--ssl-ca", paramLabel = "FILE", description = "The CA that has signed the servers' certificates.")
    private @Nullable String sslCa;

    @Option(names = "--ssl-mode", paramLabel = "MODE",
        description = "${COMPLETION-CANDIDATES}; default: VERIFY_CA with a CA, else PREFERRED.")
    private ClientTls.@Nullable Mode sslMode;

    @Option(names = "--ssl-verify-server-cert", description = "MariaDB's name for --ssl-mode=VERIFY_IDENTITY.")
    private boolean verifiesServer;

    @Option(names = "--ssl-cert", paramLabel = "FILE", description = "Your certificate, for an account with REQUIRE X509.")
    private @Nullable String sslCert;

    @Option(names = "--ssl-key", paramLabel = "FILE", description = "The key of your certificate.")
    private @Nullable String sslKey;

    /** The file is read once, as it may be a pipe. */
    private @Nullable Map<String, String> ofFile;

    /** The servers that are {@code named}, or else the option file's server; none if that file names no server either. */
    public List<ServerAddress> servers(final List<String> named) {
        final Map<String, String> options = fromFile();
        final int port = ServerAddress.parse("localhost:" + options.getOrDefault("port", USUAL_PORT), Integer.parseInt(USUAL_PORT)).port();
        final String host = options.getOrDefault("host", "localhost");
        final List<String> addresses = !named.isEmpty() ? named : !host.equals("localhost") ? List.of(host)
            : options.containsKey("socket") ? List.of(options.get("socket")) : List.of();
        return addresses.stream().map(address -> ServerAddress.parse(address, port)).toList();
    }

    /** Whether the command line or the option file says as whom the command logs in. */
    public boolean namesAccount() {
        return file != null || user != null || asksPassword || fromFile().containsKey("user") || fromFile().containsKey("password");
    }

    public SqlAccount account(final Duration timeout) {
        final Map<String, String> options = fromFile();
        final ClientTls tls = tls();
        return new SqlAccount(user != null ? user : options.getOrDefault("user", System.getProperty("user.name")),
            asksPassword ? askPassword() : options.getOrDefault("password", ""), tls, timeout);
    }

    private ClientTls tls() {
        final Map<String, String> options = new HashMap<>(fromFile());
        final ClientTls.Mode mode = sslMode == null && verifiesServer ? ClientTls.Mode.VERIFY_IDENTITY : sslMode;
        Optional.ofNullable(mode).ifPresent(typed -> options.put("ssl-mode", typed.name()));
        Optional.ofNullable(sslCa).ifPresent(typed -> options.put("ssl-ca", typed));
        Optional.ofNullable(sslCert).ifPresent(typed -> options.put("ssl-cert", typed));
        Optional.ofNullable(sslKey).ifPresent(typed -> options.put("ssl-key", typed));
        return ClientTls.of(options);
    }

    private static String askPassword() {
        return terminal().map(console -> console.readPassword("Password: ")).map(String::new).orElseThrow(
            () -> new IllegalArgumentException("--ask-password needs a terminal for input and output. Use an option file instead"));
    }

    public static Optional<Console> terminal() {
        return Optional.ofNullable(System.console()).filter(Console::isTerminal);
    }

    private Map<String, String> fromFile() {
        if (ofFile == null) {
            final Path usual = Path.of(System.getenv().getOrDefault("HOME", System.getProperty("user.home")), ".my.cnf");
            final Path path = file != null ? file : usual;
            try {
                ofFile = file == null && !Files.exists(usual) ? Map.of() : ClientOptionFile.read(path);
            } catch (final IOException unreadable) {
                throw new IllegalArgumentException("cannot read the option file " + path, unreadable);
            }
        }
        return ofFile;
    }
}
