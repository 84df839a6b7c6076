// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.rows;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TableIdentitiesTest {
    @ParameterizedTest
    @CsvSource({"shop/stock, shop/stock", "shop/Stock#P#p0#SP#s1, shop/Stock", "e/a@002d@0k@002fb, e/a-ä/b", "con@@@/con@@@#P#p0, con/con"})
    void aFileOfMariaDbHasTheOutlineOfItsTable(final String file, final String table) {
        assertEquals(TableIdentities.outline(table), TableIdentities.outline(TableIdentities.withoutEscapes(file)));
    }
}
