// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.check.alter;

import java.util.ArrayList;
import java.util.List;

/** Reads tokens from left to right. */
final class SqlCursor {
    private final List<SqlToken> tokens;
    private int at;

    SqlCursor(final List<SqlToken> tokens) {
        this.tokens = tokens;
    }

    boolean hasNext() {
        return at < tokens.size();
    }

    SqlToken peek() {
        return hasNext() ? tokens.get(at) : SqlToken.END;
    }

    SqlToken next() {
        return hasNext() ? tokens.get(at++) : SqlToken.END;
    }

    /** Passes over this sequence of keywords or signs, if all of it comes next. */
    boolean skips(final String... sequence) {
        for (int i = 0; i < sequence.length; i++) {
            if (at + i >= tokens.size() || !tokens.get(at + i).is(sequence[i])) {
                return false;
            }
        }
        at += sequence.length;
        return true;
    }

    void expect(final String keyword) throws Refused {
        if (!skips(keyword)) {
            throw unexpected(keyword);
        }
    }

    String name() throws Refused {
        if (!peek().isName()) {
            throw unexpected("a name");
        }
        return next().name();
    }

    /** Reads a list in parentheses, and returns the tokens of each item. */
    List<List<SqlToken>> list() throws Refused {
        expect("(");
        final List<List<SqlToken>> items = new ArrayList<>();
        int depth = 0;
        for (int first = at; hasNext(); at++) {
            if (depth == 0 && peek().is(",", ")")) {
                if (first == at) {
                    throw unexpected("a name");
                }
                items.add(tokens.subList(first, at));
                first = at + 1;
                if (skips(")")) {
                    return items;
                }
            } else if (peek().is("(", ")")) {
                depth += peek().is("(") ? 1 : -1;
            }
        }
        throw unexpected(")");
    }

    /** What has not been read yet. */
    String rest() {
        return SqlToken.join(tokens.subList(at, tokens.size()));
    }

    Refused unexpected(final String expected) {
        return new Refused("the statement needs " + expected + (hasNext() ? " before: " + rest() : " at its end"));
    }
}
