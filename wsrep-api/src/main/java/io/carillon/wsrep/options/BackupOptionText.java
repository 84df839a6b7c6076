// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.options;

import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The values of the options below {@code carillon.backup}. An {@link IllegalArgumentException} says what was expected. */
public final class BackupOptionText {
    private static final Set<String> NOTHING = Set.of("", "none", "no", "off", "false");
    private static final Pattern BUCKET = Pattern.compile("(?i)s3://([a-z0-9][a-z0-9._-]*(?:/[^?#\\p{Cntrl}]*)?)");
    private static final Pattern TIME = Pattern.compile(
        "(?i)(\\d{1,2})(?::([0-5]\\d)(?::00)?)?\\s*(am|pm)?\\s*(?:Z|UTC|GMT)?\\s*(?:([+-])(0?\\d|1[0-4])(?::?([0-5]\\d))?)?");
    /** An m may mean months, unless it follows hours or the T of a period. */
    private static final Pattern UNCLEAR_M = Pattern.compile("(?i)[^HT]*[^A-Z]M(?![A-Z])");
    private static final int DAY_MINUTES = 24 * 60;

    private BackupOptionText() {
    }

    /** One spelling of a place, so that nodes can compare theirs. It is empty if the text turns backups off. */
    public static String place(final String text) {
        final Matcher bucket = BUCKET.matcher(text);
        if (bucket.matches()) {
            return "s3://" + bucket.group(1).replaceFirst("/+$", "");
        }
        return path(text.replaceFirst("(?i)^file:(?=///|/[^/])", ""), "s3://BUCKET/FOLDER, the absolute path of a directory, or none");
    }

    /** The path of a file; empty for none. */
    public static String file(final String text) {
        return path(text, "the absolute path of a file, or none");
    }

    /** A relative path would name different files for the server and for the commands. */
    private static String path(final String text, final String expected) {
        if (isNothing(text)) {
            return "";
        }
        if (!text.startsWith("/") || text.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException(expected);
        }
        return text.replaceAll("/+", "/").replaceFirst("(?<=.)/$", "");
    }

    /** The minute of the day in UTC; -1 for none. */
    public static int minuteOfDay(final String text) {
        if (isNothing(text)) {
            return -1;
        }
        final Matcher time = TIME.matcher(text);
        if (!time.matches() || number(time.group(1)) > (time.group(3) == null ? 23 : 12)) {
            throw new IllegalArgumentException("a time of the day in UTC such as 03:00, one with its offset such as 03:00+02:00, or none");
        }
        final int hour = time.group(3) == null ? number(time.group(1))
            : number(time.group(1)) % 12 + ("pm".equalsIgnoreCase(time.group(3)) ? 12 : 0);
        final int offset = ("-".equals(time.group(4)) ? -1 : 1) * (60 * number(time.group(5)) + number(time.group(6)));
        return Math.floorMod(60 * hour + number(time.group(2)) - offset, DAY_MINUTES);
    }

    /** A period in milliseconds. "7" and "6m" are refused: whoever means days or months would lose backups after seconds or minutes. */
    public static long periodMs(final String text) {
        final String expected = "at least one second, with a clear unit, such as 30min, 12h, 7d, 2 weeks or P7D";
        final long ms;
        try {
            ms = TimeUnit.NANOSECONDS.toMillis(DurationText.nanoseconds(text));
        } catch (final IllegalArgumentException e) {
            throw new IllegalArgumentException(expected, e);
        }
        if (ms < 1000 || DurationText.lacksUnit(text) || UNCLEAR_M.matcher(text).lookingAt()) {
            throw new IllegalArgumentException(expected);
        }
        return ms;
    }

    private static boolean isNothing(final String text) {
        return NOTHING.contains(text.toLowerCase(Locale.ROOT));
    }

    private static int number(final @Nullable String digits) {
        return digits == null ? 0 : Integer.parseInt(digits);
    }
}
