// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.checks;

import io.carillon.doctor.setup.ExaminedMachine;
import io.carillon.doctor.setup.ServerSession;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A cluster of MySQL that is the replica of another server, and gets nothing from that source. */
final class ReplicaCheck implements Examination {
    /** Such a receiver counts as running, and its server may show no lag. */
    private static final String CONNECTING = "SELECT last_error_message FROM performance_schema.replication_connection_status"
        + " WHERE service_state = 'CONNECTING' AND last_error_number <> 0";

    @Override
    public String subject() {
        return "replica";
    }

    @Override
    public void run(final ExaminedMachine machine, final Advice advice) throws SQLException {
        if (machine.servers().isEmpty() || !machine.configuration().isMySql()) {
            return;
        }
        final Map<String, String> status = replicaStatus(machine.servers().getFirst());
        final String node = status.get("wsrep_replica_node");
        if ("Stopped".equals(status.get("wsrep_replica_state"))) {
            advice.warning("A replication channel of " + node + " is stopped, so the cluster does not follow its source.",
                "If no client has stopped it, look for the error there, remove its cause, and run START REPLICA:", "SHOW REPLICA STATUS");
        }
        for (final ServerSession server : machine.servers()) {
            if ("Active".equals(replicaStatus(server).get("wsrep_replica_role"))) {
                for (final List<String> error : server.query(CONNECTING)) {
                    advice.warning(node + " cannot connect to the cluster's source: " + error.getFirst(),
                        "Check that the source runs, and the channel's address and password on every node.", "");
                }
            }
        }
    }

    private static Map<String, String> replicaStatus(final ServerSession server) throws SQLException {
        final Map<String, String> status = new HashMap<>();
        server.query("SHOW GLOBAL STATUS LIKE 'wsrep_replica%'").forEach(row -> status.put(row.get(0), row.get(1)));
        return status;
    }
}
