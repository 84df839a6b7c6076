// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.text;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What starts and stops a node's database server, and so which commands an operator is told to type. In all methods {@code node} is the
 * node's name, quoted for a shell, and {@code server} is {@code mariadb} or {@code mysql}.
 *
 * @param resource the name of Pacemaker's resource; empty for the other kinds.
 */
public record Supervisor(Kind kind, String resource) {
    /** Pacemaker's resource agent keeps such a file for each running server, also for one that it has not started itself. */
    private static final Pattern AGENT_RECORD = Pattern.compile("carillon-([\\w.-]+)\\.json");

    /** A machine without a sign of another supervisor counts as one with systemd. */
    public enum Kind { SYSTEMD, PACEMAKER, DOCKER, KUBERNETES }

    /** The supervisor as far as the environment shows it. This reads no file, so the engine's thread may ask. */
    public static Supervisor ofProcess() {
        return of(System.getenv(), false, "");
    }

    /** The supervisor also for a process that the server has not started, such as an operator's command or a standalone sidecar. */
    public static Supervisor ofMachine() {
        return of(System.getenv(), Path.of("/run"));
    }

    static Supervisor of(final Map<String, String> environment, final Path run) {
        final String resource = Optional.ofNullable(run.resolve("resource-agents").toFile().list()).stream().flatMap(Stream::of).sorted()
            .map(AGENT_RECORD::matcher).filter(Matcher::matches).map(name -> name.group(1)).findFirst().orElse("");
        // Only `carillon run` writes an option file there.
        return of(environment, Files.exists(run.resolve("mysqld/my.cnf")), resource);
    }

    private static Supervisor of(final Map<String, String> environment, final boolean hasContainerFiles, final String recordedResource) {
        if (hasContainerFiles || environment.containsKey("CARILLON_CONTAINER")) {
            return new Supervisor(environment.containsKey("KUBERNETES_SERVICE_HOST") ? Kind.KUBERNETES : Kind.DOCKER, "");
        }
        final String resource = environment.getOrDefault("CARILLON_PACEMAKER_RESOURCE", recordedResource);
        return new Supervisor(resource.isEmpty() ? Kind.SYSTEMD : Kind.PACEMAKER, resource);
    }

    public boolean isContainer() {
        return kind == Kind.DOCKER || kind == Kind.KUBERNETES;
    }

    /** The command for a server that does not run. Kubernetes starts pods by itself, and their events say what prevents that. */
    public String start(final String node, final String server) {
        return switch (kind) {
            case SYSTEMD -> "systemctl start " + Platform.OF_MACHINE.unit(server);
            case PACEMAKER -> "pcs node unstandby && pcs resource cleanup " + resource;
            case DOCKER -> "docker compose start " + node;
            case KUBERNETES -> "kubectl describe pod " + node;
        };
    }

    /** Pacemaker may know a node by another name, so its commands name none and act on the machine where they are typed. */
    public String restart(final String node, final String server) {
        return switch (kind) {
            case SYSTEMD -> "systemctl restart " + Platform.OF_MACHINE.unit(server);
            case PACEMAKER -> "pcs node standby --wait && pcs node unstandby";
            case DOCKER -> "docker compose restart " + node;
            case KUBERNETES -> "kubectl delete pod " + node;
        };
    }

    /** The command that shows the server's error log. */
    public String log(final String node, final String server) {
        return switch (kind) {
            case SYSTEMD -> "journalctl -e -u " + Platform.OF_MACHINE.unit(server);
            case PACEMAKER -> "journalctl -e -t " + server + "d";
            case DOCKER -> "docker compose logs " + node;
            case KUBERNETES -> "kubectl logs " + node;
        };
    }

    /** Makes {@code command} run beside the node's server. */
    public String within(final String node, final String command) {
        return switch (kind) {
            case SYSTEMD, PACEMAKER -> command;
            case DOCKER -> "docker compose exec " + node + " " + command;
            case KUBERNETES -> "kubectl exec " + node + " -- " + command;
        };
    }

    /** What begins a cluster on a waiting node; it completes "begin it with". Only systemd starts a server once with another option. */
    public String newCluster() {
        return kind == Kind.SYSTEMD ? "galera_new_cluster or --wsrep-new-cluster" : "'carillon bootstrap --force'";
    }
}
