// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class SessionPhaseTest {
    @ParameterizedTest
    @EnumSource(SessionPhase.class)
    void phaseIsOnThePageOfInternals(final SessionPhase phase) throws IOException {
        assertTrue(Files.readString(Path.of("../../docs/internals/endpoint.md")).contains("| `" + phase + "` |"), phase.name());
    }

    @ParameterizedTest
    @EnumSource(SessionPhase.class)
    void phaseSurvivesTheLossOfItsServerUnlessItIsTheLast(final SessionPhase phase) {
        assertEquals(phase != SessionPhase.ENDED, phase.leadsTo(SessionPhase.FAILING_OVER));
        assertFalse(SessionPhase.ENDED.leadsTo(phase));
    }
}
