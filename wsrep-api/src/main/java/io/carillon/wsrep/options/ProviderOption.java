// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.options;

import java.util.Arrays;
import java.util.Locale;
import java.util.Set;

/**
 * One option: what it may be, and what it is when nobody says.
 *
 * @param name as in {@code wsrep_provider_options}.
 * @param type form of the value.
 * @param defaultText value unless set; null when there is none to list.
 * @param atConnect whether it is listed, unless set, only once the node has connected.
 * @param dynamic whether it may change while the node runs.
 * @param min least number, of the numeric types.
 * @param max greatest number, of the numeric types.
 */
record ProviderOption(String name, Type type, String defaultText, boolean atConnect, boolean dynamic, double min, double max) {
    /** Options that take an address or a file, or else the word {@code none}. */
    private static final Set<String> MAY_BE_NONE = Set.of("carillon.http", "carillon.ring.key");

    /** Forms of values. */
    enum Type {
        TEXT, BOOL, INTEGER, REAL, DURATION, BOOL_OR_INTEGER, SIZE_OR_AUTO, KEY_FORMAT, DURABILITY, STABILITY, TOKEN, LINK_MODE, TRANSPORT,
        BOOL_OR_AUTO, STRICTNESS, TABLES, PLACE, FILE, PERIOD, TIME_OF_DAY
    }

    static ProviderOption fixed(final String name, final Type type, final String defaultText) {
        return new ProviderOption(name, type, defaultText, false, false, Long.MIN_VALUE, Long.MAX_VALUE);
    }

    static ProviderOption dynamic(final String name, final Type type, final String defaultText) {
        return new ProviderOption(name, type, defaultText, false, true, Long.MIN_VALUE, Long.MAX_VALUE);
    }

    ProviderOption within(final double least, final double greatest) {
        return new ProviderOption(name, type, defaultText, atConnect, dynamic, least, greatest);
    }

    ProviderOption listedAtConnect() {
        return new ProviderOption(name, type, defaultText, true, dynamic, min, max);
    }

    /** Throws {@link IllegalArgumentException} saying what was expected. */
    void check(final String text) {
        switch (type) {
            case TEXT -> { }
            case BOOL -> OptionValue.bool(text);
            case INTEGER -> range(OptionValue.integer(text));
            case REAL -> range(OptionValue.real(text));
            case DURATION -> DurationText.nanoseconds(text);
            case BOOL_OR_INTEGER -> checkBoolOrInteger(text);
            case BOOL_OR_AUTO -> checkBoolOrAuto(text);
            case SIZE_OR_AUTO -> {
                if (!"auto".equals(text)) {
                    range(OptionValue.integer(text));
                }
            }
            case KEY_FORMAT -> oneOf(text.toUpperCase(Locale.ROOT), "FLAT8", "FLAT8A", "FLAT16", "FLAT16A");
            case DURABILITY -> oneOf(text, "memory", "os", "disk");
            case STABILITY -> oneOf(text, "majority", "all");
            case TOKEN -> oneOf(text, "park", "rotate");
            case TRANSPORT -> oneOf(text, "tcp", "udp");
            case LINK_MODE -> oneOf(text, "passive", "active");
            case STRICTNESS -> oneOf(text, "enforcing", "permissive", "off");
            case TABLES -> checkTables(text);
            case PLACE -> BackupOptionText.place(text);
            case FILE -> BackupOptionText.file(text);
            case PERIOD -> BackupOptionText.periodMs(text);
            case TIME_OF_DAY -> BackupOptionText.minuteOfDay(text);
        }
    }

    /** How {@code text} is kept, and listed: in the operator's words, where Galera's tools know them. */
    String written(final String text) {
        if (name.equals("repl.max_ws_size")) {
            return inDigits(text); // MariaDB copies it to wsrep_max_ws_size, and would read 1G as one byte
        }
        return type == Type.DURATION ? DurationText.portable(text) : inUsualCase(text);
    }

    /** Keywords are kept in lower case, so that no reader of a value needs to care how the operator has written it. */
    String inUsualCase(final String text) {
        final String lower = text.toLowerCase(Locale.ROOT);
        final boolean isKeyword = switch (type) {
            case DURABILITY, STABILITY, TOKEN, TRANSPORT, LINK_MODE, STRICTNESS -> true;
            case TABLES -> lower.equals("all") || lower.equals("none");
            case SIZE_OR_AUTO, BOOL_OR_AUTO -> lower.equals("auto");
            case TEXT -> lower.equals("none") && MAY_BE_NONE.contains(name);
            case BOOL, INTEGER, REAL, DURATION, BOOL_OR_INTEGER, KEY_FORMAT, PLACE, FILE, PERIOD, TIME_OF_DAY -> false;
        };
        return isKeyword ? lower : text;
    }

    /** Tells whether {@code text} repeats the {@code present} value, which may be null. Only in free text does the letter case matter. */
    boolean isSame(final String text, final String present) {
        return type == Type.TEXT || type == Type.TABLES ? written(text).equals(present) : written(text).equalsIgnoreCase(present);
    }

    /** What is no number stays as it is, for {@link #check} to refuse. */
    private static String inDigits(final String text) {
        try {
            return Long.toString(OptionValue.integer(text));
        } catch (final IllegalArgumentException noNumber) {
            return text;
        }
    }

    private static void checkTables(final String text) {
        if (!text.equals("all") && !text.equals("none") && !Arrays.stream(text.split(",")).allMatch(name -> name.matches("(?s).+\\..+"))) {
            throw new IllegalArgumentException("all, none, or names such as shop.cache and shop.tmp_* with commas between them");
        }
    }

    private static void checkBoolOrAuto(final String text) {
        try {
            OptionValue.bool(text);
        } catch (final IllegalArgumentException notBool) {
            oneOf(text, "auto", "yes", "no");
        }
    }

    private void checkBoolOrInteger(final String text) {
        try {
            OptionValue.bool(text);
        } catch (final IllegalArgumentException notBool) {
            range(OptionValue.integer(text));
        }
    }

    private void range(final double number) {
        if (!(number >= min && number <= max)) {
            throw new IllegalArgumentException("a number from " + plain(min) + " to " + plain(max));
        }
    }

    private static String plain(final double number) {
        return number == Math.rint(number) ? Long.toString((long) number) : Double.toString(number);
    }

    private static void oneOf(final String text, final String... choices) {
        for (final String choice : choices) {
            if (choice.equals(text)) {
                return;
            }
        }
        throw new IllegalArgumentException("one of " + String.join(", ", choices));
    }
}
