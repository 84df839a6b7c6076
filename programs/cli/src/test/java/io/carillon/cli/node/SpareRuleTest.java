// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a member may stop. The first member of each row is the one that stops. */
final class SpareRuleTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        true  | 2 | draining,Synced,Synced                 | true
        true  | 2 | draining,Synced,Arbitrator             | true
        true  | 2 | draining,Synced,Synced,Missing,Missing | true
        true  | 2 | draining,Synced,Missing                | false
        true  | 2 | draining,Synced,No answer              | false
        true  | 2 | draining,Donor/Desynced,Joining        | false
        true  | 2 | draining,draining,Synced               | false
        true  | 2 | draining,draining,draining             | true
        true  | 2 | draining,draining,Missing              | true
        true  | 2 | draining,draining,Arbitrator           | true
        true  | 2 | Synced,Synced,Synced                   | false
        false | 2 | Waiting,Waiting                        | true
        true  | 1 | draining                               | true
        true  | 1 | draining,Synced                        | true
        true  | 1 | draining,Read-only                     | false
        """)
    void aMemberStaysOnlyForOthersThatStayAndNeedIt(final boolean isPrimary, final int minVoters, final String states,
        final boolean mayStop) {
        final ObjectNode status = JsonNodeFactory.instance.objectNode().put("primary", isPrimary);
        final ArrayNode members = status.putObject("overview").putArray("members");
        for (final String state : states.split(",", -1)) {
            members.addObject().put("id", "n" + members.size()).put("state", state.replace("draining", "Synced"))
                .put("draining", state.equals("draining")).put("missing", state.equals("Missing"))
                .put("weight", List.of("Missing", "Joining").contains(state) ? 0 : 1)
                .putObject("settings").put("carillon.min_voters", String.valueOf(minVoters));
        }
        assertEquals(mayStop, SpareRule.whyNeeded(status, "n1").isEmpty());
    }
}
