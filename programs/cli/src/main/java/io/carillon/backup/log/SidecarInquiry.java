// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.log;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.carillon.replicator.LogReach;
import io.carillon.sidecar.admin.AdminClient;
import io.carillon.sidecar.admin.AdminRequests;
import java.io.IOException;
import java.nio.file.Path;

/** Asks at the admin socket, which admits only the owner of the log and root. The answer has the log's keys. */
record SidecarInquiry(Path socket) implements NodeLog.Inquiry {
    private static final ObjectMapper MAPPER = new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    @Override
    public LogReach ask() throws IOException {
        final JsonNode answer = MAPPER.readTree(AdminClient.ask(socket, AdminRequests.LOG_REACH));
        final String error = answer.path("error").asText();
        if (!error.isEmpty()) {
            throw new IOException(error);
        }
        return MAPPER.treeToValue(answer, LogReach.class);
    }
}
