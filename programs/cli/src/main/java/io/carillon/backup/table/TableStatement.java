// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.table;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What SHOW CREATE TABLE prints, taken apart for a copy of the table under another name.
 *
 * @param body all that follows the table's name, without foreign keys and without directories.
 * @param foreignKeys the clauses that were left out. With them the copy would block or follow changes of the live parent tables.
 */
record TableStatement(String body, List<String> foreignKeys) {
    private static final String NAME = "(?:`[^`]*+`)++";
    private static final String TEXT = "(?:'(?:[^'\\\\]++|\\\\.)*+')++";
    private static final Pattern HEAD = Pattern.compile("CREATE TABLE " + NAME + " (?=\\()");
    /** Names and texts are matched whole, so that nothing within them is taken for a clause. */
    private static final Pattern PART = Pattern.compile("(?<kept>" + NAME + "|" + TEXT + ")|,\n  (?<key>CONSTRAINT " + NAME
        + " FOREIGN KEY (?:" + NAME + "|[^`,\n]|,(?!\n))++)| (?:DATA|INDEX) DIRECTORY ?= ?" + TEXT, Pattern.DOTALL);

    static TableStatement parse(final String statement) throws IOException {
        final Matcher head = HEAD.matcher(statement);
        if (!head.lookingAt()) {
            throw new IOException("the server prints a definition that Carillon cannot read: " + statement.lines().findFirst().orElse(""));
        }
        final List<String> foreignKeys = new ArrayList<>();
        final String body = PART.matcher(statement.substring(head.end())).replaceAll(part -> {
            if (part.group("key") != null) {
                foreignKeys.add(part.group("key"));
            }
            return part.group("kept") == null ? "" : Matcher.quoteReplacement(part.group());
        });
        return new TableStatement(body, foreignKeys);
    }
}
