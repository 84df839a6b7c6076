// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.rows;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class LocalTablesTest {
    private static boolean has(final String table, final String engine, final String... options) {
        return new LocalTables(List.of(options)).has(new TableName("shop", table), engine);
    }

    @Test
    void byDefaultTablesOfOtherEnginesAreLocal() {
        assertTrue(has("cache", "MEMORY", "none", "ALL"));
        assertFalse(has("cache", "InnoDB", "all"));
        assertFalse(has("cache", "MEMORY", "none"));
    }

    @Test
    void namesAreMatchedAsTheGuardDoes() {
        assertTrue(has("cache (old)", "Aria", "stats.*, `shop`.cache (*)"));
        assertFalse(has("cache", "MEMORY", "shop.cach", "shop.c.che", "hop.cache"));
    }

    @Test
    void innoDbTableIsLocalOnlyByItsWholeName() {
        assertTrue(has("stock", "InnoDB", "shop.stock"));
        assertFalse(has("stock", "InnoDB", "shop.*"));
    }
}
