// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.programs;

import io.carillon.endpoint.sql.SqlText;
import io.carillon.endpoint.state.Texts;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The text of a routine or trigger as it was written. MySQL's information schema has strings without their escapes, as {@code 'it's'}, and
 * whoever reads that takes the statements behind it for a string. Only {@code SHOW CREATE} has the real text.
 */
record OriginalText(String parameters, String body) {
    private static final String NAME = "(?:`(?:[^`]|``)*+`|\"(?:[^\"]|\"\")*+\"|[^`\"@.( ]++)";
    private static final String HEAD = "CREATE (?:DEFINER=" + NAME + "?@" + NAME + "? )?";
    private static final Pattern TRIGGER = Pattern.compile(HEAD + "TRIGGER " + NAME + " \\w+ \\w+ ON " + NAME + " FOR EACH ROW ");
    private static final Pattern ROUTINE = Pattern.compile(HEAD + "(?:PROCEDURE|FUNCTION) " + NAME + "(?=\\()");
    /** The rest of the line that has the parameters, and the characteristics, each indented on a line of its own. */
    private static final Pattern BEFORE_BODY = Pattern.compile("[^\\n]*+\\n(?:    [^\\n]*+\\n)*+");

    /** {@code row} is one of {@link CatalogQueries#scan}. Null where its own text will do. */
    static @Nullable String query(final List<@Nullable String> row) {
        final String type = String.valueOf(row.getFirst());
        final String name = Texts.name(String.valueOf(row.get(1))) + '.' + Texts.name(String.valueOf(row.getLast()));
        return "VIEW".equals(type) ? null : "SHOW CREATE " + ("PROCEDURE".equals(type) || "FUNCTION".equals(type) ? type : "TRIGGER") + ' '
            + name;
    }

    /** Takes the text that {@code SHOW CREATE} shows apart; null where it has another form. */
    static @Nullable OriginalText of(final String statement, final String sqlMode) {
        final Matcher trigger = TRIGGER.matcher(statement);
        if (trigger.lookingAt()) {
            return new OriginalText("", statement.substring(trigger.end()));
        }
        final Matcher routine = ROUTINE.matcher(statement);
        final String rest = routine.lookingAt() ? statement.substring(routine.end()) : "";
        final String list = SqlText.ofDefinition(rest, sqlMode, "").firstParentheses();
        final Matcher before = BEFORE_BODY.matcher(rest);
        return list != null && before.region(list.length(), rest.length()).lookingAt()
            ? new OriginalText(list.substring(1, list.length() - 1), rest.substring(before.end())) : null;
    }
}
