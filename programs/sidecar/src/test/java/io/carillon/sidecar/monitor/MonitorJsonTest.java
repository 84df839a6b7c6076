// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.sidecar.admin.NodeNotices;
import io.carillon.sidecar.scrub.ScrubState;
import io.carillon.sidecar.trust.SecurityReport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

final class MonitorJsonTest {
    @Test
    void noticesOfAReleaseWithoutStallsAreRead() throws IOException {
        final MemberReport report = MonitorJson.readReport("""
            {"version": "1.0.0", "server": "RUNNING", "stoppedBecause": "", "lag": 7, "disks": {"logDirectory": "", "dataDirectory": ""},
             "losses": [], "otherGroupsNode": "", "links": [], "transfer": {}, "sessions": [], "conflicts": [], "settings": {}, "curve": [],
             "notices": {"lock": "NONE", "lockHolder": 0, "replica": "NONE", "interruptedAlter": "", "protectionsOff": {}},
             "scrub": %s, "security": %s}
            """.formatted(MonitorJson.write(ScrubState.NONE), MonitorJson.write(SecurityReport.NONE)).getBytes(StandardCharsets.UTF_8), 0);
        assertEquals(NodeNotices.NONE, report.notices());
    }
}
