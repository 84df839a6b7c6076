// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.carillon.mysql.ipc.Stall;
import io.carillon.sidecar.admin.NodeNotices;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Made when somebody first asks: that takes long, and many a sidecar starts while clients wait. */
final class MonitorJson {
    /** A later version may add fields to its reports. */
    private static final ObjectMapper MAPPER = new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
        .setDefaultSetterInfo(JsonSetter.Value.forContentNulls(Nulls.FAIL));

    private MonitorJson() {
    }

    static String write(final Object document) {
        try {
            return MAPPER.writeValueAsString(document);
        } catch (final JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    static MemberReport readReport(final byte[] bytes, final int offset) throws IOException {
        if (!(MAPPER.readTree(bytes, offset, bytes.length - offset) instanceof ObjectNode report)) {
            throw new IOException("no report");
        }
        if (report.get("notices") instanceof ObjectNode notices && !notices.has("stall")) { // 1.0.0 has none
            notices.set("stall", MAPPER.valueToTree(Stall.NONE));
        }
        if (report.get("notices") instanceof ObjectNode notices && !notices.has("shortage")) { // nor has 1.0.0 these two
            notices.put("shortage", NodeNotices.NONE.shortage().name()).put("retried", "");
        }
        return MAPPER.treeToValue(report, MemberReport.class);
    }
}
