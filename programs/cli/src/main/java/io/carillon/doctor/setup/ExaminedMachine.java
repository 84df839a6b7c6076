// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.carillon.doctor.program.OptionReading;
import io.carillon.doctor.program.ServerProgram;
import io.carillon.service.process.Programs;
import io.carillon.sidecar.admin.AdminClient;
import io.carillon.sidecar.admin.AdminSocket;
import io.carillon.sidecar.monitor.Monitor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * All that the checks look at.
 *
 * @param status what the running sidecar says, with the overview of its cluster; a missing node if no sidecar answers.
 * @param servers sessions on the servers that could be reached; the first is this machine's, or the first that the operator has named.
 * @param isRunning whether this machine's server or its sidecar runs, and so has its ports.
 * @param movesFromGalera whether the operator asks what a move from Galera would meet.
 * @param program the server's program; empty if none was found.
 * @param reading how that program has read the option files.
 */
public record ExaminedMachine(NodeConfiguration configuration, JsonNode status, List<ServerSession> servers, boolean isRunning,
    boolean movesFromGalera, Optional<ServerProgram> program, OptionReading reading) {
    /** What the sidecar with {@code stateDirectory} says. */
    public static JsonNode askSidecar(final Path stateDirectory) throws IOException {
        return new ObjectMapper().readTree(AdminClient.ask(AdminSocket.of(stateDirectory), Monitor.REQUEST));
    }

    /** The value that the server's program takes for an option. If the program has not said it, the option files' text counts. */
    public String setting(final String name, final String otherwise) {
        return reading.values().getOrDefault(name, configuration.server().text(name, otherwise));
    }

    /** Both servers read every other word, such as {@code yes}, as OFF. */
    public boolean isOn(final String name, final boolean byDefault) {
        return setting(name, String.valueOf(byDefault)).matches("(?i)on|1|true");
    }

    /** The option's value is the name of the log's files, which MariaDB gives as 0 after {@code skip-log-bin}. */
    public boolean hasBinaryLog() {
        return !setting("log_bin", configuration.isMySql() ? "binlog" : "").matches("0?");
    }

    /** The members of the running node's view. */
    public Stream<JsonNode> members() {
        return status.at("/overview/members").valueStream().filter(member -> !member.path("missing").asBoolean());
    }

    /**
     * Whether the server's user is refused {@code access} to {@code path}: {@code -r} or {@code -w}. False if that cannot be told: only
     * root can try it in that user's name.
     */
    public boolean isDenied(final String access, final Path path) throws IOException {
        final String user = configuration.user();
        if (System.getProperty("user.name").equals(user)) {
            return !(access.equals("-r") ? Files.isReadable(path) : Files.isWritable(path));
        }
        final Optional<String> group = Programs.output("id", "-g", "--", user);
        return System.getProperty("user.name").equals("root") && group.isPresent() && Programs.find("setpriv").isPresent() && Programs
            .output("setpriv", "--reuid=" + user, "--regid=" + group.get(), "--init-groups", "test", access, path.toString()).isEmpty();
    }
}
