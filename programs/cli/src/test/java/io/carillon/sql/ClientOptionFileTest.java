// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sql;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Map;
import org.junit.jupiter.api.Test;

final class ClientOptionFileTest {
    @Test
    void onlyTheSectionsForClientsCountAndTheLastValueWins() {
        assertEquals(Map.of("user", "second", "ssl-ca", "/ca.pem"), ClientOptionFile.parse(
            "\uFEFF[Client]\r\nuser=first\r\nloose_ssl_ca = /ca.pem # ours\r\n; host=old\r\n"
            + "[mysqld]\nport=1\n[carillon-check]\nuser=second"));
    }

    @Test
    void aPasswordKeepsItsSpecialCharacters() {
        assertEquals(" a#b=\"c\\d\\x ", ClientOptionFile.parse("[client]\npassword = \" a#b=\\\"c\\\\d\\x \" # why").get("password"));
    }
}
