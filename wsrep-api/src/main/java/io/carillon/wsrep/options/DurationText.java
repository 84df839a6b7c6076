// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.options;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Durations as people write them: Galera's periods of ISO 8601 ({@code PT1M30S}, {@code P1D}), a plain number of seconds, or a number with
 * a unit ({@code 90 s}, {@code 5m}). The provider reads the same ones ({@code native/base/durations.c}).
 */
public final class DurationText {
    private static final String EXPECTED = "a duration such as PT1M30S, 90 (seconds), or a number with one of ms, s, sec, m, min, h, d";
    private static final Pattern ISO = Pattern.compile("P(?:(\\d+)D)?(?:T(?:(\\d+)H)?(?:(\\d+)M)?(?:(\\d+(?:[.,]\\d*)?)S)?)?",
        Pattern.CASE_INSENSITIVE);
    private static final Pattern NUMBER = Pattern.compile("(\\d+(?:[.,]\\d*)?|[.,]\\d+)(E[+-]?\\d{1,3})?\\s*([A-Z]*)",
        Pattern.CASE_INSENSITIVE);
    private static final Map<String, BigDecimal> SECONDS = Map.of("", BigDecimal.ONE, "MS", new BigDecimal("0.001"), "S", BigDecimal.ONE,
        "SEC", BigDecimal.ONE, "M", BigDecimal.valueOf(60), "MIN", BigDecimal.valueOf(60), "H", BigDecimal.valueOf(3600),
        "D", BigDecimal.valueOf(86_400));
    /** Whoever wants more wants for ever, and gets 31 years: a time after it is still a number. */
    private static final BigDecimal SECONDS_MAX = BigDecimal.valueOf(1_000_000_000);

    private DurationText() {
    }

    /** Nanoseconds. Throws {@link IllegalArgumentException} saying what was expected. */
    public static long nanoseconds(final String text) {
        return seconds(text).min(SECONDS_MAX).movePointRight(9).longValue();
    }

    private static BigDecimal seconds(final String text) {
        final Matcher number = NUMBER.matcher(text);
        if (number.matches()) {
            final BigDecimal unit = SECONDS.get(number.group(3).toUpperCase(Locale.ROOT));
            if (unit != null && (number.group(2) == null || number.group(3).isEmpty())) {
                return decimal(number.group(1) + Objects.requireNonNullElse(number.group(2), "")).multiply(unit);
            }
        }
        final Matcher iso = ISO.matcher(text);
        if (!iso.matches() || text.matches(".*[PpTt]")) {
            throw new IllegalArgumentException(EXPECTED);
        }
        return part(iso.group(1), "D").add(part(iso.group(2), "H")).add(part(iso.group(3), "M")).add(part(iso.group(4), "S"));
    }

    private static BigDecimal part(final String number, final String unit) {
        return number == null ? BigDecimal.ZERO : decimal(number).multiply(SECONDS.get(unit));
    }

    private static BigDecimal decimal(final String number) {
        return new BigDecimal(number.replace(',', '.'));
    }

    /** The same in a form that Galera's tools and earlier versions read, too: what has a unit or a comma becomes a period. */
    static String portable(final String text) {
        final Matcher number = NUMBER.matcher(text);
        final boolean isOurs = number.matches() && SECONDS.containsKey(number.group(3).toUpperCase(Locale.ROOT))
            && number.group(2) == null && (!number.group(3).isEmpty() || text.indexOf(',') >= 0);
        return isOurs ? of(nanoseconds(text)) : text;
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
