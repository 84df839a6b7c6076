// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.time;

import io.carillon.wsrep.options.DurationText;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.zone.ZoneRules;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TimeZone;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads a time or a duration. Whatever could mean two instants is refused with an {@link IllegalArgumentException} that has both. */
public final class TimeText {
    private static final Pattern CALENDAR = Pattern.compile(
        "(?i)(\\d{4}-\\d\\d-\\d\\d)(?:[T ](\\d\\d?)(:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?) ?([a-z+-]\\S*)?)?");
    private static final Pattern OFFSET = Pattern.compile("(?i)(?:Z|UTC|GMT)|(?:UTC|GMT)?([+-])(\\d\\d?)(?::?(\\d\\d))?");
    private static final DateTimeFormatter SHOWN = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
        .withZone(ZoneOffset.UTC);

    private TimeText() {
    }

    /** Reads a date and time with its zone, or a duration before {@code now}, such as "10 minutes ago" and "1h". */
    public static Instant parse(final String text, final Instant now) {
        final String tidy = tidy(text);
        final Matcher calendar = CALENDAR.matcher(tidy);
        if (!calendar.matches()) {
            return now.minus(amounts(tidy.replaceFirst("(?i) ago$", "")).orElseThrow(() -> new IllegalArgumentException("'" + text
                + "' is no time. Write it like '2027-03-14 09:26:00 UTC', '2027-03-14T10:26+01:00', '2027-03-14 10:26 Europe/Berlin' or "
                + "'10 minutes ago'")));
        }
        if (calendar.group(2) == null) {
            throw new IllegalArgumentException("'" + text + "' is a whole day. Add a time and its zone, as in '" + tidy + " 00:00 UTC' or '"
                + tidy + " 23:59:59 UTC'");
        }
        try {
            final String clock = (calendar.group(2).length() == 1 ? "0" : "") + calendar.group(2) + calendar.group(3).replace(',', '.');
            return inZone(tidy, LocalDate.parse(calendar.group(1)).atTime(LocalTime.parse(clock)), calendar.group(4));
        } catch (final DateTimeException impossible) {
            throw new IllegalArgumentException("'" + text + "' is no time: " + impossible.getMessage(), impossible);
        }
    }

    /** Reads a duration such as "1h", "1h30m", "90 minutes" or "PT1H". */
    public static Duration duration(final String text) {
        return amounts(tidy(text)).orElseThrow(() -> new IllegalArgumentException("'" + text
            + "' is no duration. Write it like 30s, 10m, 1h30m or '2 days'"));
    }

    /** The second of a time in milliseconds since 1970, in a form that {@link #parse} reads. */
    public static String show(final long timeMs) {
        return SHOWN.format(Instant.ofEpochMilli(timeMs));
    }

    private static String tidy(final String text) {
        return text.replaceAll("[\\s\\h]+", " ").strip();
    }

    /** A number without a unit is refused, because it may be a seqno, or be meant as minutes. */
    private static Optional<Duration> amounts(final String text) {
        if (text.equalsIgnoreCase("now") || text.equals("0")) {
            return Optional.of(Duration.ZERO);
        }
        try {
            return DurationText.lacksUnit(text) ? Optional.empty() : Optional.of(Duration.ofNanos(DurationText.nanoseconds(text)));
        } catch (final IllegalArgumentException noDuration) {
            return Optional.empty();
        }
    }

    private static Instant inZone(final String text, final LocalDateTime local, final @Nullable String zone) {
        if (zone == null) {
            final ZoneId own = ZoneId.systemDefault();
            final boolean isUtc = own.getRules().getOffset(local).equals(ZoneOffset.UTC);
            throw new IllegalArgumentException("'" + text + "' lacks its time zone. Choose '" + text + " UTC', or " + (isUtc
                ? "add an offset or a zone's name, as in '" + text + " Europe/Berlin'"
                : "this machine's zone: '" + text + " " + own + "'"));
        }
        final Set<ZoneOffset> offsets = offsetsOf(zone, local);
        if (offsets.size() > 1) {
            throw new IllegalArgumentException("'" + text + "' is ambiguous. Choose " + choices(local, offsets));
        }
        return local.toInstant(offsets.stream().findFirst().orElseThrow(() -> new IllegalArgumentException("'" + zone
            + "' is no time zone on " + local.toLocalDate() + ". Write UTC, an offset such as +01:00, or a name such as Europe/Berlin")));
    }

    private static Set<ZoneOffset> offsetsOf(final String zone, final LocalDateTime local) {
        final Matcher offset = OFFSET.matcher(zone);
        if (offset.matches()) {
            final int sign = "-".equals(offset.group(1)) ? -1 : 1;
            return Set.of(ZoneOffset.ofHoursMinutes(sign * Integer.parseInt(Objects.requireNonNullElse(offset.group(2), "0")),
                sign * Integer.parseInt(Objects.requireNonNullElse(offset.group(3), "0"))));
        }
        final Optional<String> named = ZoneId.getAvailableZoneIds().stream().filter(zone::equalsIgnoreCase).findAny();
        if (named.isEmpty() || zone.length() <= "CET".length()) {
            return offsetsOfAbbreviation(zone, local);
        }
        final ZoneRules rules = ZoneId.of(named.get()).getRules();
        if (rules.getValidOffsets(local).isEmpty()) {
            throw new IllegalArgumentException("the clocks in " + zone + " skipped " + local + ". Choose "
                + choices(local, List.of(rules.getTransition(local).getOffsetAfter(), rules.getTransition(local).getOffsetBefore())));
        }
        return new TreeSet<>(rules.getValidOffsets(local));
    }

    /** Several zones share abbreviations such as CST. People also write CET in summer, when their clocks show CEST. */
    private static Set<ZoneOffset> offsetsOfAbbreviation(final String abbreviation, final LocalDateTime local) {
        final Set<ZoneOffset> offsets = new TreeSet<>();
        for (final String name : ZoneId.getAvailableZoneIds()) {
            final ZonedDateTime time = local.atZone(ZoneId.of(name));
            final ZoneOffset standard = time.getZone().getRules().getStandardOffset(time.toInstant());
            final TimeZone zone = TimeZone.getTimeZone(time.getZone());
            if (abbreviation.equalsIgnoreCase(zone.getDisplayName(false, TimeZone.SHORT, Locale.US))) {
                offsets.addAll(List.of(standard, time.getOffset()));
            } else if (!standard.equals(time.getOffset())
                && abbreviation.equalsIgnoreCase(zone.getDisplayName(true, TimeZone.SHORT, Locale.US))) {
                offsets.add(time.getOffset());
            }
        }
        return offsets;
    }

    private static String choices(final LocalDateTime local, final Collection<ZoneOffset> offsets) {
        return offsets.stream().map(offset -> local.atOffset(offset).toString()).collect(Collectors.joining(" or "));
    }
}
