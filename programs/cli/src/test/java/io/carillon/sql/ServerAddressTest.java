// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ServerAddressTest {
    @Test
    void anAddressWithoutAPortGetsTheDefault() {
        assertEquals(List.of("db1:3306", "db1:3306", "10.0.0.1:7", "[::1]:3306", "/run/s.sock"),
            Stream.of("db1", "db1:0", "10.0.0.1:7", "[::1]", "/run/s.sock")
                .map(text -> ServerAddress.parse(text, 3306).toString()).toList());
    }

    @Test
    void nothingButAHostReachesTheDriversUrl() {
        for (final String text : List.of("", "db1:65536", "db1:x", "db1,db2", "db1?allowLocalInfile=true", "address=(host=db1)")) {
            assertThrows(IllegalArgumentException.class, () -> ServerAddress.parse(text, 3306), text);
        }
    }
}
