// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** docs/messages.md has every warning and error that this program writes, and none that it does not. */
class MessagesPageTest {
    /** What a line of the page, and a message here, has in place of a value. */
    private static final String VALUE = "...";
    private static final Pattern ROW = Pattern.compile("(?m)^\\| `([^`]+)` \\|");
    private static final Pattern ADJACENT_LITERALS = Pattern.compile("\"\\s*\\+?\\s*\"");
    private static final Pattern VALUE_BETWEEN_LITERALS = Pattern.compile("\"\\s*\\+[^\";]{1,200}\\+\\s*\"");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\}|%[.*\\d]*(?:ll|z)?[a-z]");
    private static final Pattern LITERAL = Pattern.compile("\"([^\"\\\\]*+(?:\\\\.[^\"\\\\]*+)*+)\"");
    private static final Pattern WARNING_OR_ERROR = Pattern.compile(
        "(?:LOG(?:GER)?\\.(?:warn|error)\\(|WSREP_LOG_(?:WARN|ERROR),|ServerLogLevel\\.(?:WARN|ERROR),)\\s*" + LITERAL.pattern());
    /** Messages that are mostly values, which are on the page by themselves. */
    private static final Pattern ONLY_VALUES = Pattern.compile("[\\W]*");

    private final String page = page();
    private final List<String> rows = ROW.matcher(page).results().map(match -> match.group(1)).toList();
    private final List<SourceFile> sources = SourceFile.all().stream()
        .filter(file -> file.path().contains("/src/main/java/")
            || file.path().matches("mysql-plugin-bridge/native/(?!test/)(\\w+/)+\\w+\\.c"))
        .toList();

    private static String page() {
        try {
            return Files.readString(SourceFile.root().resolve("docs/messages.md"));
        } catch (final IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    /** The source with each message in one piece. */
    private static String messagesWhole(final SourceFile file) {
        final String joined = ADJACENT_LITERALS.matcher(file.text()).replaceAll("");
        return PLACEHOLDER.matcher(VALUE_BETWEEN_LITERALS.matcher(joined).replaceAll(VALUE)).replaceAll(VALUE);
    }

    /** Finds {@code line} in a message, which may have more before and after it. */
    private static Pattern pattern(final String line) {
        return Pattern.compile(Stream.of(line.split(Pattern.quote(VALUE), -1)).map(String::strip).filter(part -> !part.isEmpty())
            .map(Pattern::quote).collect(Collectors.joining(".*?")));
    }

    @Test
    void everyLineIsWrittenSomewhere() {
        final String messages = sources.stream().flatMap(file -> LITERAL.matcher(messagesWhole(file)).results())
            .map(match -> match.group(1)).collect(Collectors.joining("\n"));
        assertTrue(rows.size() > 50, "only " + rows.size() + " lines found on the page");
        assertEquals(List.of(), rows.stream().filter(line -> !pattern(line).matcher(messages).find()).toList());
    }

    @Test
    void everyWarningAndErrorIsThere() {
        final List<Pattern> known = rows.stream().map(MessagesPageTest::pattern).toList();
        final List<String> messages = sources.stream().flatMap(file -> WARNING_OR_ERROR.matcher(messagesWhole(file)).results())
            .map((final MatchResult match) -> match.group(1)).filter(message -> !ONLY_VALUES.matcher(message).matches()).toList();
        assertTrue(messages.size() > 50, "only " + messages.size() + " messages found in the sources");
        assertEquals(List.of(),
            messages.stream().filter(message -> known.stream().noneMatch(line -> line.matcher(message).find())).toList());
    }
}
