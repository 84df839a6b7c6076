// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.login;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AccountReportTest {
    /** {@code text} has the flags, and a letter for each digest. */
    private static AccountReport report(final String text) {
        final StringBuilder payload = new StringBuilder("\1carillon").append((char) (text.charAt(0) - '0'));
        text.substring(1).chars().forEach(digest -> payload.repeat(digest, 16));
        return Objects.requireNonNull(AccountReport.read(Unpooled.copiedBuffer(payload, StandardCharsets.US_ASCII)));
    }

    /** The passwords are a and b, x stands for both, and 0 for the empty one. A plugin of an earlier release reports one digest. */
    @ParameterizedTest
    @CsvSource({"0aa0, 4xba, true", "4xba, 0bb0, true", "0aa0, 0bb0, false", "4xba, 4yca, false", "0000, 0bb0, false", "2aa0, 0aa0, false",
        "0a, 0aa0, true", "0aa0, 0a, true", "0a, 4xba, true", "0x, 4xba, true", "4xba, 0x, true", "0a, 0b, false"})
    void aSessionMovesWhileThePasswordOfItsLoginIsStored(final String atLogin, final String later, final boolean moves) {
        assertEquals(moves, !Collections.disjoint(report(atLogin).current(), report(later).stored()));
    }
}
