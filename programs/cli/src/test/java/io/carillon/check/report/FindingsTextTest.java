// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

final class FindingsTextTest {
    private static Difference table(final String name) {
        return new Difference("table", "shop", name, null, List.of(new Difference.Group(List.of("n1", "n2"), null, "t (\n  a int\n)"),
            new Difference.Group(List.of("n3"), null, "t (\n  a int,\n  KEY (a)\n)")));
    }

    @Test
    void definitionsShowTheLinesThatDifferAndNoControlCharacter() {
        final Findings findings = new Findings();
        findings.add(table("t\u001b[2J"));
        assertEquals("""
            DIFFERENT table shop.t\\x1b[2J
                n1, n2: exists
                n3 (minority): KEY (a)
            The nodes differ: 1 difference.
            """, FindingsText.of(findings));
    }

    @Test
    void halfOfTheNodesAreNoMajority() {
        assertEquals(List.of(), new Difference("rows", "shop", "t", "TRUE",
            List.of(new Difference.Group(List.of("n1"), 1L, null), new Difference.Group(List.of("n2"), 2L, null))).minority());
    }

    @Test
    void differencesBeyondTheLimitAreCounted() {
        final Findings findings = new Findings();
        for (int i = 0; i < 1002; i++) {
            findings.add(table("t" + i));
        }
        assertTrue(FindingsText.of(findings).endsWith("... and 2 more differences\nThe nodes differ: 1,002 differences.\n"));
    }
}
