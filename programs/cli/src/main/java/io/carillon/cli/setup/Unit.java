// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.setup;

import io.carillon.cli.roster.Transcript;
import io.carillon.service.process.Programs;
import io.carillon.wsrep.text.Supervisor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A service of systemd. */
record Unit(String name) {
    static final Unit ENDPOINT = new Unit("carillon-endpoint");
    static final Unit ARBITRATOR = new Unit("carillon-arbitrator");
    static final Unit SIDECAR = new Unit("carillon");
    private static final int LOG_LINES = 25;

    /** {@code restarts} counts those that systemd has made by itself. */
    record State(boolean isActive, boolean isStopped, int restarts) {
    }

    static void requireSystemd() throws IOException {
        if (!Files.isDirectory(Path.of("/run/systemd/system")) || Supervisor.ofMachine().kind() != Supervisor.Kind.SYSTEMD) {
            throw new IOException("systemd does not run the services of this machine. by-hand.md shows the way by hand, and containers.md"
                + " the image");
        }
        if (!ENDPOINT.exists()) {
            throw new IOException("systemd has no unit " + ENDPOINT.name + ": install Carillon's package first");
        }
    }

    boolean exists() throws IOException {
        return systemctl("show", "--value", "--property=LoadState").equals("loaded");
    }

    State state() throws IOException {
        final Map<String, String> shown = systemctl("show", "--property=ActiveState,Job,NRestarts").lines().map(line -> line.split("=", 2))
            .filter(pair -> pair.length == 2).collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        final String state = shown.getOrDefault("ActiveState", "");
        final boolean isSettled = shown.getOrDefault("Job", "").isEmpty();
        return new State(isSettled && state.equals("active"), isSettled && state.matches("inactive|failed"),
            Integer.parseInt(shown.getOrDefault("NRestarts", "0")));
    }

    void stop(final Transcript transcript) throws IOException {
        if (!state().isStopped) {
            transcript.step("Stop " + name, () -> systemctl("stop"));
        }
    }

    /** Does not wait, since a server that takes a snapshot counts as starting. */
    void start(final Transcript transcript) throws IOException {
        if (!state().isActive || transcript.hasOnlyPlanned("Stop " + name)) {
            transcript.step("Start " + name, () -> systemctl("start", "--no-block"));
        }
    }

    void enable(final Transcript transcript) throws IOException {
        if (systemctl("show", "--value", "--property=UnitFileState").equals("disabled")) {
            transcript.step("Enable " + name, () -> systemctl("enable"));
        }
    }

    void restartIfRunning(final Transcript transcript) throws IOException {
        if (!state().isStopped) {
            transcript.step("Restart " + name, () -> systemctl("try-restart"));
        }
    }

    /** The end of the service's journal. */
    String journal() throws IOException {
        return Programs.output("journalctl", "--no-pager", "--output=cat", "--lines=" + LOG_LINES, "--unit=" + name).orElse("");
    }

    /** It has no time limit, because a large server takes minutes to stop. */
    private String systemctl(final String... arguments) throws IOException {
        final List<String> command = Stream.of(List.of("systemctl"), List.of(arguments), List.of(name)).flatMap(List::stream).toList();
        final Programs.Result result = Programs.run(new ProcessBuilder(command).redirectErrorStream(true), Programs.NO_DEADLINE);
        if (result.status() != 0) {
            throw new IOException("'" + String.join(" ", command) + "' has failed: " + result.output().strip());
        }
        return result.output().strip();
    }
}
