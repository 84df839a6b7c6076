// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.text;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A text file as editors save it: in UTF-8 or UTF-16, with a byte-order mark or without, or in a code page with one byte a character.
 *
 * @param text without the mark.
 * @param isCertain false where it is in some code page: characters beyond ASCII may be others than these.
 */
public record SavedText(String text, boolean isCertain) {
    private static final char MARK = '\uFEFF';
    private static final int SAMPLE = 1024;

    /** Reads a file of at most 2 GB. */
    public static SavedText read(final Path file) throws IOException {
        return decode(Files.readAllBytes(file));
    }

    /** Never fails: every byte is a character of a code page. */
    public static SavedText decode(final byte[] bytes) {
        final Charset wide = wide(bytes);
        if (wide != null) {
            return new SavedText(withoutMark(new String(bytes, 0, bytes.length & ~1, wide)), true);
        }
        try {
            return new SavedText(withoutMark(StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString()), true);
        } catch (final CharacterCodingException e) {
            return new SavedText(withoutMark(new String(bytes, StandardCharsets.ISO_8859_1)), false);
        }
    }

    /** Tells whether {@code character} is nothing to see: a space of any width, or a mark that came along with copied text. */
    public static boolean isBlank(final int character) {
        return Character.isWhitespace(character) || Character.isSpaceChar(character) || Character.getType(character) == Character.FORMAT;
    }

    /** {@code text} without what {@link #isBlank} at both ends. */
    public static String strip(final String text) {
        int from = 0;
        int to = text.length();
        while (from < to && isBlank(text.charAt(from))) {
            from++;
        }
        while (from < to && isBlank(text.charAt(to - 1))) {
            to--;
        }
        return text.substring(from, to);
    }

    private static String withoutMark(final String text) {
        return !text.isEmpty() && text.charAt(0) == MARK ? text.substring(1) : text;
    }

    /** UTF-16, by its mark, or since every other byte is zero; else null. */
    private static Charset wide(final byte[] bytes) {
        if (bytes.length >= 2 && (bytes[0] == (byte) 0xFF && bytes[1] == (byte) 0xFE)) {
            return StandardCharsets.UTF_16LE;
        }
        if (bytes.length >= 2 && (bytes[0] == (byte) 0xFE && bytes[1] == (byte) 0xFF)) {
            return StandardCharsets.UTF_16BE;
        }
        final int pairs = Math.min(bytes.length, SAMPLE) / 2;
        int low = 0;
        int high = 0;
        for (int i = 0; i < pairs; i++) {
            high += bytes[2 * i] == 0 ? 1 : 0;
            low += bytes[2 * i + 1] == 0 ? 1 : 0;
        }
        return low * 2 > pairs && high == 0 ? StandardCharsets.UTF_16LE : high * 2 > pairs && low == 0 ? StandardCharsets.UTF_16BE : null;
    }
}
