// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import io.carillon.replicator.members.MemberInfo;
import io.carillon.service.process.Quickstart;
import io.carillon.service.process.ShellWord;
import io.carillon.sidecar.admin.NodeSample;
import java.nio.file.Path;

/** What an operator types on a node's machine to handle its database server. */
record ServerCommands(String start, String restart, String log, String client) {
    /** {@code carillon run} sets this variable. */
    private static final String CONTAINER = "CARILLON_CONTAINER";

    /** Nodes of one cluster are run alike, so this node tells how the others are. */
    static ServerCommands of(final NodeSample sample, final String node) {
        final boolean isMySql = sample.status().members().stream().anyMatch(member -> MemberInfo.isStockMySql(member.server()));
        final String client = isMySql ? "mysql" : "mariadb";
        if (System.getenv(CONTAINER) != null) {
            final String name = ShellWord.of(node);
            // Kubernetes starts pods by itself, and their events say what prevents that.
            return System.getenv("KUBERNETES_SERVICE_HOST") != null
                ? new ServerCommands("kubectl describe pod " + name, "kubectl delete pod " + name, "kubectl logs " + name, client)
                : new ServerCommands("docker compose start " + name, "docker compose restart " + name, "docker compose logs " + name,
                    client);
        }
        final Path state = sample.log().directory();
        if (!Quickstart.runs(state)) {
            return new ServerCommands("systemctl start " + client, "systemctl restart " + client, "journalctl -e -u " + client, client);
        }
        final String script = isMySql ? "./quickstart --mysql" : "./quickstart";
        final String home = state.resolve("../..").normalize() + "/" + node;
        return new ServerCommands(script, script + " stop && " + script, "tail " + ShellWord.of(home + "/error.log"),
            client + " -S " + ShellWord.of(home + "/" + Quickstart.SERVER_SOCKET));
    }

    /** {@code statement} has no character that a shell interprets between double quotes. */
    String sql(final String statement) {
        return client + " -e \"" + statement + '"';
    }
}
