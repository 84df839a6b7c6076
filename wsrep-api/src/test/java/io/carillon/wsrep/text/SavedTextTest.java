// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SavedTextTest {
    private static final String TEXT = "# für den Server\r\ndir = /état\r\n";

    @Test
    void theSameTextHoweverItIsSaved() {
        for (final Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            assertEquals(TEXT, SavedText.decode(("\uFEFF" + TEXT).getBytes(charset)), charset.name() + " with a mark");
        }
        assertEquals(TEXT, SavedText.decode(TEXT.getBytes(StandardCharsets.UTF_8)));
        assertEquals("", SavedText.decode(new byte[0]));
        assertEquals("a", SavedText.decode(new byte[] {'a'}));
        assertTrue(SavedText.isText(TEXT));
    }

    @Test
    void noEncodingIsGuessed() {
        for (final Charset charset : List.of(StandardCharsets.ISO_8859_1, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
            assertFalse(SavedText.isText(SavedText.decode(TEXT.getBytes(charset))), charset.name());
        }
    }

    @Test
    void blanksAreWhatNobodySees() {
        assertEquals("a b", SavedText.strip("\uFEFF\u00A0 a b\u200B\t\u2003"));
        assertEquals("", SavedText.strip(" \u00A0"));
        assertTrue(SavedText.isBlank('\u00A0'));
        assertFalse(SavedText.isBlank('-'));
    }
}
