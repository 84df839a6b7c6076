// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.text;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file of lines {@code name = value}, as {@code /etc/carillon} has them. {@link ConfigurationLine} has the rules of a line; names of
 * sections are passed over.
 */
public final class ConfigurationFile {
    private static final Logger LOG = LoggerFactory.getLogger(ConfigurationFile.class);
    private static final int LENGTH_MAX = 1 << 20;
    private static final String FORM_OF_SECRETS = "write each setting once, as name = value. Put a value with special characters into "
        + "single quotes";

    /**
     * One line's meaning.
     *
     * @param name in lower case, as {@link Names} has it.
     * @param line its number in the file.
     */
    public record Setting(String name, String value, int line) {
    }

    /**
     * What the reader of a file knows of its names.
     *
     * @param others names that mean the same as another one.
     * @param lists names whose values are lists of options, which semicolons separate.
     */
    public record Names(Map<String, String> others, Set<String> lists) {
        /** Names mean themselves. */
        public static final Names PLAIN = new Names(Map.of(), Set.of());
    }

    private final Path path;
    private final Map<String, Setting> settings = new LinkedHashMap<>();

    private ConfigurationFile(final Path path) {
        this.path = path;
    }

    /** Throws {@link IllegalArgumentException} saying why the file cannot be used. */
    public static ConfigurationFile read(final Path path, final Names names) {
        return read(path, names, false);
    }

    /** As {@link #read(Path, Names)}, but no message shows a value, and a name may stand only once. */
    public static ConfigurationFile readSecrets(final Path path, final Names names) {
        return read(path, names, true);
    }

    private static ConfigurationFile read(final Path path, final Names names, final boolean hasSecrets) {
        final ConfigurationFile file = new ConfigurationFile(path);
        final List<String> lines = file.saved().lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            final int number = i + 1;
            final StringBuilder whole = new StringBuilder(lines.get(i));
            while (ConfigurationLine.goesOn(whole) && i + 1 < lines.size()) {
                i++;
                whole.setLength(whole.length() - 1);
                whole.append(SavedText.strip(lines.get(i)));
            }
            final ConfigurationLine line;
            try {
                line = ConfigurationLine.parse(whole.toString(), names.lists());
            } catch (final IllegalArgumentException e) {
                throw hasSecrets ? file.bad(number, FORM_OF_SECRETS, null) : file.bad(number, e.getMessage(), e);
            }
            if (line != null) {
                if (!SavedText.isText(line.name() + line.value())) {
                    throw file.bad(number, SavedText.NO_TEXT, null);
                }
                file.add(new Setting(names.others().getOrDefault(line.name(), line.name()), line.value(), number), hasSecrets);
            }
        }
        return file;
    }

    private String saved() {
        try {
            if (Files.isRegularFile(path) && Files.size(path) > LENGTH_MAX) {
                throw new IllegalArgumentException("the configuration file " + path + " has " + Files.size(path)
                    + " bytes; is it the right one?");
            }
            return SavedText.read(path);
        } catch (final NoSuchFileException e) {
            throw new IllegalArgumentException("the configuration file " + path + " does not exist", e);
        } catch (final AccessDeniedException e) {
            throw new IllegalArgumentException("the configuration file " + path + " may not be read by user "
                + System.getProperty("user.name"), e);
        } catch (final IOException e) {
            throw new IllegalArgumentException("the configuration file " + path + " cannot be read: " + e.getMessage(), e);
        }
    }

    private void add(final Setting setting, final boolean hasSecrets) {
        final Setting before = settings.put(setting.name(), setting);
        if (before != null && !before.value().equals(setting.value())) {
            if (hasSecrets) {
                throw bad(setting, FORM_OF_SECRETS, null);
            }
            LOG.warn("{}, line {}: {} = {} replaces {} of line {}", path, setting.line(), setting.name(), setting.value(), before.value(),
                before.line());
        }
    }

    /** In the file's order. */
    public Collection<Setting> settings() {
        return settings.values();
    }

    /** The value of {@code name}, or {@code standard} where there is none. */
    public String text(final String name, final String standard) {
        final Setting setting = settings.get(name);
        return setting == null ? standard : setting.value();
    }

    /** The file or directory that {@code name} says, or null. */
    public Path path(final String name) {
        final Setting setting = settings.get(name);
        if (setting == null || setting.value().isEmpty()) {
            return null;
        }
        try {
            return Path.of(setting.value());
        } catch (final InvalidPathException e) {
            throw bad(setting, "'" + setting.value() + "' cannot be the name of a file: " + e.getReason(), e);
        }
    }

    /** To be thrown where {@code setting} cannot be taken. */
    public IllegalArgumentException bad(final Setting setting, final String why, final Exception cause) {
        return bad(setting.line(), why, cause);
    }

    private IllegalArgumentException bad(final int line, final String why, final Exception cause) {
        return new IllegalArgumentException(path + ", line " + line + ": " + why, cause);
    }

    @Override
    public String toString() {
        return path.toString();
    }

    /** As {@link String#toLowerCase}, whatever language the machine has; a hyphen is an underscore, as in {@code my.cnf}. */
    public static String lower(final String name) {
        return name.toLowerCase(Locale.ROOT).replace('-', '_');
    }
}
