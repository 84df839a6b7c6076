// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

final class NodeDiscoveryTest {
    @Test
    void theClustersHostsAreTriedOnlyIfAMemberNamesNoAddress() {
        final String members = "gcomm://a:4567, b,[::1]:4567?pc.wait_prim=no";
        assertEquals("[a:3310, b:3306]", NodeDiscovery.candidates(List.of("a:3310", "b:0"), members, 3306).toString());
        assertEquals("[b:3306, a:3306, [::1]:3306]", NodeDiscovery.candidates(List.of("AUTO", "b:3306"), members, 3306).toString());
    }
}
