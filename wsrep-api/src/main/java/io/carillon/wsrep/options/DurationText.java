// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.options;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Durations as people write them: Galera's periods of ISO 8601 ({@code PT1M30S}, {@code P1D}), a plain number of seconds, or numbers with
 * units ({@code 90 s}, {@code 1h30m}, {@code 2 weeks}). The provider reads the same ones ({@code native/base/durations.c}).
 */
public final class DurationText {
    private static final String EXPECTED = "a duration such as PT1M30S, 90 (seconds), 500ms, 1h30m or 2 weeks";
    private static final Pattern ISO = Pattern.compile("(?i)P(\\d+D)?(T(\\d+H)?(\\d+M)?(\\d+([.,]\\d*)?S)?)?");
    private static final String NUMBER = "(?:\\d+(?:[.,]\\d*)?|[.,]\\d+)";
    private static final Pattern PLAIN = Pattern.compile(NUMBER + "(?:[eE][+-]?\\d{1,3})?\\s*");
    /** One number with its unit. The T of a period ends the unit before it. */
    private static final Pattern AMOUNT = Pattern.compile("\\G(t(?=\\d))?(" + NUMBER + "|an?(?= ))\\s*((?:(?!t\\d)[a-z])+),?\\s*(?:and )?");
    private static final long DAY_MS = 86_400_000;
    /** Whoever wants more wants for ever, and gets 31 years: a time after it is still a number. */
    private static final BigDecimal SECONDS_MAX = BigDecimal.valueOf(1_000_000_000);

    private DurationText() {
    }

    /** Nanoseconds. Throws {@link IllegalArgumentException} saying what was expected. */
    public static long nanoseconds(final String text) {
        return seconds(text).min(SECONDS_MAX).movePointRight(9).longValue();
    }

    /** Tells whether {@code text} is a number without a unit, which {@link #nanoseconds} takes for seconds. */
    public static boolean lacksUnit(final String text) {
        return PLAIN.matcher(text).matches();
    }

    private static BigDecimal seconds(final String text) {
        if (lacksUnit(text)) {
            return decimal(text.strip());
        }
        final String lower = text.toLowerCase(Locale.ROOT);
        final boolean isPeriod = lower.startsWith("p");
        final Matcher amount = AMOUNT.matcher(lower.substring(isPeriod ? 1 : 0));
        BigDecimal sum = BigDecimal.ZERO;
        boolean isTime = false;
        while (amount.find() && (amount.group(1) == null || isPeriod && !isTime)) {
            isTime |= amount.group(1) != null;
            final long unitMs = unitMs(amount.group(3));
            if (isPeriod && amount.group(3).length() == 1 && (unitMs < DAY_MS) != isTime) {
                break; // P1M is a month, which has no fixed length
            }
            final BigDecimal count = amount.group(2).startsWith("a") ? BigDecimal.ONE : decimal(amount.group(2));
            sum = sum.add(count.multiply(BigDecimal.valueOf(unitMs, 3)));
            if (amount.end() == amount.regionEnd()) {
                return sum;
            }
        }
        throw new IllegalArgumentException(EXPECTED);
    }

    private static long unitMs(final String unit) {
        return switch (unit) {
            case "ms" -> 1;
            case "s", "sec", "secs", "second", "seconds" -> 1000;
            case "m", "min", "mins", "minute", "minutes" -> 60_000;
            case "h", "hr", "hrs", "hour", "hours" -> 3_600_000;
            case "d", "day", "days" -> DAY_MS;
            case "w", "ws", "week", "weeks" -> 7 * DAY_MS;
            default -> throw new IllegalArgumentException(EXPECTED);
        };
    }

    private static BigDecimal decimal(final String number) {
        return new BigDecimal(number.replace(',', '.'));
    }

    /** The same in a form that Galera's tools and earlier versions read, too: what has a unit or a comma becomes a period. */
    static String portable(final String text) {
        if (ISO.matcher(text).matches() || lacksUnit(text) && text.indexOf(',') < 0) {
            return text;
        }
        try {
            return of(nanoseconds(text));
        } catch (final IllegalArgumentException noDuration) {
            return text; // the option's check refuses it by name
        }
    }

    /** The one way to write a duration, as Galera has it: days are days ({@code P1D}), a minute is one ({@code PT1M}). */
    static String of(final long ns) {
        final Duration duration = Duration.ofNanos(ns);
        final long days = duration.toDays();
        final Duration rest = duration.minusDays(days);
        if (days == 0) {
            return duration.toString();
        }
        return "P" + days + "D" + (rest.isZero() ? "" : rest.toString().substring(1));
    }
}
