// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.sql;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds what a word means, whatever its case, in bytes and without garbage.
 *
 * <p>Most words of a statement mean nothing here: the set of lengths for each first letter answers for nearly all of them.
 */
final class SqlWords<T> {
    /** Makes a letter small. Other bytes that a word may have keep apart from each other. */
    private static final int SMALL = 0x20;

    private final int[] lengths = new int[32];
    private final byte[][] words;
    private final Object[] meanings;

    /** {@code known}: words in small letters, digits and underscores, shorter than 32. */
    SqlWords(final Map<String, T> known) {
        final int slots = Integer.highestOneBit(known.size()) * 8;
        words = new byte[slots][];
        meanings = new Object[slots];
        known.forEach(this::add);
    }

    private void add(final String name, final T meaning) {
        final byte[] word = name.getBytes(StandardCharsets.US_ASCII);
        for (int i = 0; i < word.length; i++) {
            word[i] |= SMALL;
        }
        int slot = slot(word, 0, word.length);
        while (words[slot] != null) {
            slot = slot + 1 & words.length - 1;
        }
        words[slot] = word;
        meanings[slot] = meaning;
        lengths[word[0] & 31] |= 1 << word.length;
    }

    /** What {@code text} from {@code from} until {@code to} means; null: nothing that is known. */
    @SuppressWarnings("unchecked")
    @Nullable T find(final byte[] text, final int from, final int to) {
        final int length = to - from;
        if (length <= 0 || length > 31 || (lengths[text[from] & 31] & 1 << length) == 0) {
            return null;
        }
        int slot = slot(text, from, length);
        for (byte[] word = words[slot]; word != null; word = words[slot]) {
            if (matches(word, text, from, length)) {
                return (T) meanings[slot];
            }
            slot = slot + 1 & words.length - 1;
        }
        return null;
    }

    private int slot(final byte[] text, final int from, final int length) {
        int hash = length;
        hash = hash * 31 + (text[from] | SMALL);
        hash = hash * 31 + (text[from + (length >> 1)] | SMALL);
        hash = hash * 31 + (text[from + length - 1] | SMALL);
        hash = hash * 31 + (text[from + (length >> 2)] | SMALL);
        return (hash ^ hash >>> 9) & words.length - 1;
    }

    static boolean matches(final byte[] word, final byte[] text, final int from, final int length) {
        if (word.length != length) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (word[i] != (byte) (text[from + i] | SMALL)) {
                return false;
            }
        }
        return true;
    }
}
