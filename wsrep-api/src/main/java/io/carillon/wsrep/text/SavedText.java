// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.text;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A text file as editors save it: in UTF-8, or in UTF-16 with a byte-order mark. Other bytes do no harm in a comment, so each reader
 * asks {@link #isText} about its values.
 */
public final class SavedText {
    /** Why a line is refused. It shows nothing of the line, which may be a secret. */
    public static final String NO_TEXT = "it has bytes that are no text; save the file as UTF-8";

    private static final char MARK = '\uFEFF';

    private SavedText() {
    }

    /** Reads a file of at most 2 GB. */
    public static String read(final Path file) throws IOException {
        return decode(Files.readAllBytes(file));
    }

    /** The text without its mark. Never fails: bytes that are no text become U+FFFD. */
    public static String decode(final byte[] bytes) {
        final char first = bytes.length < 2 ? 0 : ByteBuffer.wrap(bytes).getChar();
        final boolean isWide = first == MARK || first == Character.reverseBytes(MARK);
        return withoutMark(new String(bytes, isWide ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8));
    }

    /** Tells whether a part of a file was decoded in full. Zero bytes are no text: UTF-16 without a mark has them. */
    public static boolean isText(final String part) {
        return part.indexOf('\uFFFD') < 0 && part.indexOf(0) < 0;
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
}
