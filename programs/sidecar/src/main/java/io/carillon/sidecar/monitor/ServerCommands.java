// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import io.carillon.replicator.members.MemberInfo;
import io.carillon.service.process.Quickstart;
import io.carillon.service.process.ShellWord;
import io.carillon.sidecar.admin.NodeSample;
import io.carillon.wsrep.text.Supervisor;
import java.nio.file.Path;

/** What an operator types on a node's machine to handle its database server. */
record ServerCommands(String start, String restart, String log, String client, boolean isMySql) {
    /** Nodes of one cluster are run alike, so this node tells how the others are. */
    static ServerCommands of(final NodeSample sample, final String node) {
        final boolean isMySql = sample.status().members().stream().anyMatch(member -> MemberInfo.isStockMySql(member.server()));
        final String client = isMySql ? "mysql" : "mariadb";
        final Path state = sample.log().directory();
        if (!Quickstart.runs(state)) {
            final Supervisor supervisor = Supervisor.ofMachine();
            final String name = ShellWord.of(node);
            return new ServerCommands(supervisor.start(name, client), supervisor.restart(name, client), supervisor.log(name, client),
                supervisor.within(name, client), isMySql);
        }
        final String script = isMySql ? "./quickstart --mysql" : "./quickstart";
        final String home = state.resolve("../..").normalize() + "/" + node;
        return new ServerCommands(script, script + " stop && " + script, "tail " + ShellWord.of(home + "/error.log"),
            client + " -S " + ShellWord.of(home + "/" + Quickstart.SERVER_SOCKET), isMySql);
    }

    /** Shows all replication channels. Without ALL, MariaDB shows only the channel that has no name. */
    String channels() {
        return sql(isMySql ? "SHOW REPLICA STATUS" : "SHOW ALL REPLICAS STATUS") + " --vertical";
    }

    /** {@code statement} has no character that a shell interprets between double quotes. */
    String sql(final String statement) {
        return client + " -e \"" + statement + '"';
    }
}
