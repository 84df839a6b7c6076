// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.process;

import io.carillon.service.process.ListenAddress;
import io.carillon.wsrep.options.DurationText;
import io.carillon.wsrep.options.OptionValue;
import io.carillon.wsrep.text.ConfigurationFile;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The options' values as they were given, with where that was: who mistyped one is told the line. */
final class OptionValues {
    private static final long MS_NS = 1_000_000;

    /**
     * A value.
     *
     * @param where file and line, or the option of the command line.
     */
    private record Given(String text, String where) {
    }

    private final Map<EndpointOption, Given> values = new EnumMap<>(EndpointOption.class);

    private OptionValues() {
    }

    /**
     * Those of {@code path}, if there is a file, and {@code arguments} of the command line over them. Throws
     * {@link IllegalArgumentException} saying what cannot be used.
     */
    static OptionValues of(final @Nullable Path path, final Map<EndpointOption, String> arguments) {
        final OptionValues all = new OptionValues();
        if (path != null) {
            final ConfigurationFile file = ConfigurationFile.read(path, ConfigurationFile.Names.PLAIN);
            for (final ConfigurationFile.Setting setting : file.settings()) {
                try {
                    all.values.put(EndpointOption.named(setting.name()),
                        new Given(setting.value(), file + ", line " + setting.line() + ": " + setting.name()));
                } catch (final IllegalArgumentException e) {
                    throw file.bad(setting, e.getMessage(), e);
                }
            }
        }
        arguments.forEach((option, text) -> all.values.put(option, new Given(text, option.argument())));
        return all;
    }

    /** Tells whether {@code option} has a value other than nothing. */
    boolean has(final EndpointOption option) {
        return !text(option).isEmpty();
    }

    /** The value, or the default where it is missing or empty. */
    String text(final EndpointOption option) {
        final Given given = values.get(option);
        return given == null || given.text.isBlank() ? option.standard() : given.text;
    }

    /** What {@code reader} makes of the value. It throws {@link IllegalArgumentException} with what it expects. */
    <T> T read(final EndpointOption option, final Function<String, T> reader) {
        try {
            return reader.apply(text(option));
        } catch (final IllegalArgumentException e) {
            throw bad(option, "expected " + e.getMessage(), e);
        }
    }

    /** To be thrown where the value of {@code option} cannot be taken. */
    IllegalArgumentException bad(final EndpointOption option, final String why, final @Nullable Exception cause) {
        final Given given = values.get(option);
        return new IllegalArgumentException(given == null ? option.shownAs() + " = " + option.standard() + ": " + why
            : given.where + " = " + given.text + ": " + why, cause);
    }

    boolean yes(final EndpointOption option) {
        return read(option, OptionValue::bool);
    }

    long ms(final EndpointOption option) {
        return read(option, DurationText::nanoseconds) / MS_NS;
    }

    int number(final EndpointOption option, final int min, final int max) {
        return read(option, text -> {
            final long number = OptionValue.integer(text);
            if (number < min || number > max) {
                throw new IllegalArgumentException("a number from " + min + " to " + max);
            }
            return (int) number;
        });
    }

    /** Null where nothing is named. */
    @Nullable Path path(final EndpointOption option) {
        return has(option) ? read(option, text -> {
            try {
                return Path.of(text);
            } catch (final InvalidPathException e) {
                throw new IllegalArgumentException("a path; " + e.getReason(), e);
            }
        }) : null;
    }

    /** Null where it is off, or nothing is named. */
    @Nullable ListenAddress address(final EndpointOption option) {
        return has(option) && !isOff(text(option)) ? read(option, ListenAddress::parse) : null;
    }

    /** "0" is more likely a port that somebody wants to be chosen. */
    private static boolean isOff(final String text) {
        try {
            return !text.equals("0") && !OptionValue.bool(text);
        } catch (final IllegalArgumentException address) {
            return false;
        }
    }
}
