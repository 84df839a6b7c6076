// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ResultRowsTest {
    @ParameterizedTest
    @CsvSource({"61fe62, a\uFFFDFEb", "ff, \uFFFDFF", "efbfbd, \uFFFDEF\uFFFDBF\uFFFDBD", "f09f918dc3, 👍\uFFFDC3", "c3c3a4, \uFFFDC3ä"})
    void bytesThatAreNoUtf8StayDistinct(final String bytes, final String text) {
        assertEquals(text, ResultRows.decode(HexFormat.of().parseHex(bytes)));
    }
}
