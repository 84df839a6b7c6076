// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.options;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** What each option means here: {@code carillon options}, and the table in {@code docs/options.md}. */
public final class OptionGuide {
    private static final String TEXT = "guide.txt";
    private static final int FIELDS = 4;
    private static final String FOR_MEASUREMENTS = "carillon\\.(apply\\..*|gather|wake_once|ring\\.(token.*|.*window))";

    /** What becomes of an option that Galera has. */
    public enum Here {
        SAME("as Galera"), DIFFERS("differs"), IDLE("no effect"), OURS("Carillon's own");

        private final String text;

        Here(final String text) {
            this.text = text;
        }

        @Override
        public String toString() {
            return text;
        }
    }

    /**
     * One option.
     *
     * @param standard value unless set; empty for none.
     * @param unit or the values that it may have.
     * @param dynamic whether it may change while the node runs.
     * @param note for people, in Markdown; may be empty.
     */
    public record Entry(String name, String standard, String unit, boolean dynamic, Here here, String note) {
    }

    private OptionGuide() {
    }

    /** Every option, by name. Throws {@link IllegalStateException} where one is not explained, or unknown. */
    public static List<Entry> all() {
        final Map<String, String[]> notes = notes();
        final ProviderOptions standard = new ProviderOptions();
        final List<Entry> all = new ArrayList<>();
        for (final ProviderOption option : ProviderOptionTable.all().values()) {
            final String[] note = notes.remove(option.name());
            if (note == null) {
                throw new IllegalStateException(TEXT + " does not explain " + option.name());
            }
            all.add(new Entry(option.name(), standard.text(option.name()), note[1], option.dynamic(), Here.valueOf(note[2].toUpperCase()),
                note[3]));
        }
        if (!notes.isEmpty()) {
            throw new IllegalStateException(TEXT + " explains what there is not: " + notes.keySet());
        }
        return all;
    }

    /** Names that somebody who typed {@code name} may have meant, the nearest first. */
    public static List<String> nearest(final String name) {
        return NearestName.of(name, ProviderOptionTable.all().keySet());
    }

    private static Map<String, String[]> notes() {
        final Map<String, String[]> notes = new HashMap<>();
        try (InputStream in = OptionGuide.class.getResourceAsStream(TEXT)) {
            new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().forEach(line -> {
                final String[] fields = (line + " ").split(" \\| ?", FIELDS);
                fields[FIELDS - 1] = fields[FIELDS - 1].strip();
                notes.put(fields[0], fields);
            });
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        return notes;
    }

    /** As tables in Markdown, one for each kind of option. */
    public static String table() {
        final Map<Here, List<Entry>> kinds = all().stream().collect(Collectors.groupingBy(Entry::here));
        final Map<Boolean, List<Entry>> ours = kinds.get(Here.OURS).stream()
            .collect(Collectors.partitioningBy(entry -> entry.name.matches(FOR_MEASUREMENTS)));
        return String.join("\n",
            effective("Carillon's own", ours.get(false)),
            effective("For measurements", ours.get(true)),
            effective("As with Galera", kinds.get(Here.SAME)),
            effective("Different from Galera", kinds.get(Here.DIFFERS)),
            idle(kinds.get(Here.IDLE)));
    }

    private static String effective(final String title, final List<Entry> entries) {
        final StringBuilder out = new StringBuilder("### " + title + "\n\n| option and default | values | meaning |\n|---|---|---|\n");
        for (final Entry entry : entries) {
            final String setting = entry.standard.isEmpty() ? entry.name : entry.name + "=" + entry.standard;
            out.append("| ").append(code(setting, entry.dynamic)).append(" | ").append(entry.unit).append(" | ").append(entry.note)
                .append(" |\n");
        }
        return out.toString();
    }

    /** Options that have no effect for the same reason share a row. */
    private static String idle(final List<Entry> entries) {
        final Map<String, String> namesByReason = new LinkedHashMap<>();
        for (final Entry entry : entries) {
            namesByReason.merge(entry.note, code(entry.name, entry.dynamic), (names, name) -> names + ", " + name);
        }
        final StringBuilder out = new StringBuilder("### Accepted without effect\n\n| options | why |\n|---|---|\n");
        namesByReason.forEach((reason, names) -> out.append("| ").append(names).append(" | ").append(reason).append(" |\n"));
        return out.toString();
    }

    private static String code(final String text, final boolean bold) {
        return bold ? "**`" + text + "`**" : "`" + text + "`";
    }
}
