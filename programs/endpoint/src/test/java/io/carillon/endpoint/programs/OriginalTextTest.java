// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.programs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import org.junit.jupiter.api.Test;

final class OriginalTextTest {
    @Test
    void aRoutineLosesItsHeadAndCharacteristics() {
        assertEquals(new OriginalText("a enum('x)'), b int", "begin\n    return 'it''s';\nend"), OriginalText.of("""
            CREATE DEFINER=`a``@`@`%` FUNCTION `f (`(a enum('x)'), b int) RETURNS varchar(9) CHARSET utf8mb4
                DETERMINISTIC
                COMMENT 'one\\ntwo'
            begin
                return 'it''s';
            end""", ""));
    }

    @Test
    void aTriggerLosesItsHead() {
        assertEquals(new OriginalText("", "set @a = 1"), OriginalText.of(
            "CREATE DEFINER=\"root\"@\"localhost\" TRIGGER \"g\" BEFORE INSERT ON \"t\" FOR EACH ROW set @a = 1", "ANSI_QUOTES"));
    }

    @Test
    void anotherFormIsNotGuessedAt() {
        assertNull(OriginalText.of("CREATE LIBRARY l LANGUAGE JAVASCRIPT AS 'x'", ""));
    }
}
