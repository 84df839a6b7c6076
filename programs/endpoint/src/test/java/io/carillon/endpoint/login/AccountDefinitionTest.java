// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.login;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class AccountDefinitionTest {
    @ParameterizedTest
    @ValueSource(strings = {"`app`@`localhost`", "\"app\"@\"localhost\"", "app@localhost"})
    void theNameIsTheSameInEverySqlMode(final String name) {
        assertEquals("`app`@`localhost`", AccountDefinition.read("CREATE USER " + name + " IDENTIFIED BY PASSWORD '*00'").name());
    }

    @Test
    void onlyWholeClausesBehindTheNameArePasswords() {
        final AccountDefinition definition = AccountDefinition.read("CREATE USER `a`` VIA ed25519 USING 'x'@`@`%` IDENTIFIED VIA"
            + " unix_socket OR ed25519 USING 'one' OR parsec USING 'of another form' OR ed25519 USING 'two' WITH MAX_USER_CONNECTIONS 9");
        assertEquals(new AccountDefinition("`a`` VIA ed25519 USING 'x'@`@`%`", List.of("ed25519 USING 'one'", "ed25519 USING 'two'")),
            definition);
    }
}
