// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class EndpointClusterTest {
    @Test
    void serversKeepTheGivenOptionsBesideThoseForEndpoints() {
        assertEquals(Map.of("wsrep_provider_options", "carillon.sidecar=unix:/data/n2/sidecar.sock;debug=yes"),
            EndpointCluster.serverSettings(Path.of("/data/n2"), Map.of("wsrep_provider_options", "debug=yes")));
    }
}
