// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.carillon.sidecar.admin.AdminClient;
import io.carillon.sidecar.admin.AdminSocket;
import io.carillon.sidecar.admin.BaseConditions;
import io.carillon.sidecar.backup.BackupJson;
import io.carillon.sidecar.tunnel.Tunnels;
import io.carillon.sql.Quoting;
import io.carillon.sql.ResultRow;
import io.carillon.sql.Server;
import io.carillon.sql.ServerAddress;
import io.carillon.sql.SqlAccount;
import io.carillon.sql.StepFailure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A session on the server of this machine's node. It leads through the node's sidecar, so it needs no password. */
public final class OwnServer implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    /** Files of a data directory that no tool copies: the node's log, binary and relay logs, InnoDB's logs, and temporary tables. */
    private static final Pattern NOT_COPIED = Pattern.compile(".*\\.(galera\\.cache|\\d{6,}|log|err|ibt)|ib_logfile\\d+|#ib_.*|ibtmp\\d+");
    private static final Duration LOGIN_TIMEOUT = Duration.ofSeconds(30);

    private final Path stateDirectory;
    private final JsonNode status;
    private final Server session;
    private final Map<String, String> variables = new HashMap<>();

    private OwnServer(final Path stateDirectory, final JsonNode status, final Server session) {
        this.stateDirectory = stateDirectory;
        this.status = status;
        this.session = session;
    }

    /** Fails unless the server is a ready node of a primary view. */
    public static OwnServer connect(final Path stateDirectory) throws IOException {
        final JsonNode status = ask(stateDirectory, "status");
        final String member = ofSelf(status, "id");
        if (member.isEmpty() || !status.path("primary").asBoolean()) {
            throw new IOException("the node in " + stateDirectory + " is no member of a cluster with a majority now. See carillon status");
        }
        final Path tunnels = AdminSocket.reach(stateDirectory.resolve(Tunnels.NAME)).address(); // which stays valid until the process exits
        final Server session = new Server(new ServerAddress(tunnels.toString(), 0, member),
            SqlAccount.ofSystemUser(Files.getOwner(tunnels).getName(), LOGIN_TIMEOUT));
        final OwnServer node = new OwnServer(stateDirectory, status, session);
        try {
            session.reset();
            session.run("SET SESSION wait_timeout = 2000000, lock_wait_timeout = 600");
            session.query("SHOW GLOBAL VARIABLES").forEach(row -> node.variables.put(row.text("variable_name"), row.text("value")));
        } catch (final StepFailure failure) {
            session.disconnect();
            throw new IOException(failure.getMessage(), failure);
        }
        return node;
    }

    private static JsonNode ask(final Path stateDirectory, final String request) throws IOException {
        final JsonNode answer = JSON.readTree(AdminClient.ask(AdminSocket.of(stateDirectory), request));
        if (answer.has("error")) {
            throw new IOException("the sidecar in " + stateDirectory + " says: " + answer.path("error").asText());
        }
        return answer;
    }

    private static String ofSelf(final JsonNode status, final String field) {
        return status.path("members").valueStream().filter(member -> member.path("self").asBoolean())
            .map(member -> member.path(field).asText()).findFirst().orElse("");
    }

    BaseConditions conditions() throws IOException {
        return BackupJson.read(ask(stateDirectory, BaseConditions.REQUEST).toString(), BaseConditions.class);
    }

    /** The server's kind and version, as the node announces them to its group. */
    String product() {
        final String announced = ofSelf(status, "server");
        return announced.isEmpty() ? (isMariaDb() ? "MariaDB " : "MySQL ") + session.version().replaceFirst("-.*", "") : announced;
    }

    /** A node that has failed to apply a write set has left its group, and its position may be beyond its data. */
    void requireReady() throws IOException {
        try {
            session.status();
        } catch (final StepFailure failure) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    /** About how large a copy of the data is. */
    long dataBytes() throws IOException {
        return FileTrees.size(dataDirectory(), file -> !NOT_COPIED.matcher(String.valueOf(file.getFileName())).matches());
    }

    public Server session() {
        return session;
    }

    Path stateDirectory() {
        return stateDirectory;
    }

    long serverPid() {
        return status.path("serverPid").asLong();
    }

    boolean isMariaDb() {
        return session.isMariaDb();
    }

    /** The global variables as they were at the login. */
    Map<String, String> variables() {
        return Collections.unmodifiableMap(variables);
    }

    /** Empty if the server has no such variable. */
    public String variable(final String name) {
        return variables.getOrDefault(name, "");
    }

    Path dataDirectory() throws IOException {
        return Path.of(variable("datadir")).toRealPath();
    }

    /** The present value of a status variable; empty if the server has none of that name. */
    String statusValue(final String name) throws IOException {
        return query("SHOW GLOBAL STATUS LIKE " + Quoting.literal(name)).stream().map(row -> row.text("value")).findFirst().orElse("");
    }

    List<ResultRow> query(final String sql) throws IOException {
        try {
            return session.query(sql);
        } catch (final StepFailure failure) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    /** The server's time zone as a value of TZ. The operator's shell may have another one, but a sidecar inherits that of its server. */
    String systemZone() throws IOException {
        for (final long pid : List.of(serverPid(), status.path("pid").asLong())) {
            final Path environment = Path.of("/proc", Long.toString(pid), "environ");
            final Matcher zone = Pattern.compile("(?:^|\0)TZ=([^\0]*)").matcher(readIfAllowed(environment));
            if (zone.find()) {
                return zone.group(1);
            }
        }
        final Path ofMachine = Path.of("/etc/localtime");
        return Files.isSymbolicLink(ofMachine) ? Files.readSymbolicLink(ofMachine).toString().replaceFirst(".*/zoneinfo/", "")
            : ZoneId.systemDefault().getId();
    }

    private static String readIfAllowed(final Path file) throws IOException {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (final AccessDeniedException | NoSuchFileException hidden) {
            return ""; // a server that has changed its user, or one in another container
        }
    }

    @Override
    public void close() {
        session.disconnect();
    }
}
