// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.service.process;

/** For commands that operators are told to type. */
public final class ShellWord {
    private ShellWord() {
    }

    /** {@code text} as one word for a shell, whatever somebody has called a node or a directory. */
    public static String of(final String text) {
        return text.matches("[\\w./:@%+=,-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
