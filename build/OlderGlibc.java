// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * {@code java OlderGlibc.java FILE...} lets programs and libraries that were linked on Debian 13 run on Debian 12.
 *
 * <p>glibc 2.38 added variants of a few old functions, and whatever is compiled against it uses them without asking for it: the provider,
 * and Debian's JDK, of which the package takes its runtime. The variants read "0b1" as a binary number, or leave out the error handling of
 * System V. This program binds those calls to the functions that a build on Debian 12 calls, which every glibc has. It changes only the
 * names and versions of imported symbols. A file that needs anything else of glibc 2.38 stays as it is, and package-deb warns of it.
 */
final class OlderGlibc {
    private static final String NEWER_VERSION = "GLIBC_2.38";
    private static final String VARIANT_PREFIX = "__isoc23_";
    private static final Set<String> IN_FIRST_VERSION = Set.of("fmod", "fmodf", "fscanf", "sscanf", "vfscanf", "vsscanf", "strtol",
        "strtoll", "strtoul", "strtoull", "strtoimax", "strtoumax");

    // The layouts are those of elf(5), for 64 bits.
    private static final int MAGIC = 0x464c457f;
    private static final int MACHINE_AMD64 = 62;
    private static final int MACHINE_ARM64 = 183;
    private static final int SECTION_SYMBOLS = 11;
    private static final int SECTION_NEEDED_VERSIONS = 0x6ffffffe;
    private static final int SECTION_SYMBOL_VERSIONS = 0x6fffffff;
    private static final int HEADER_BYTES = 64;
    private static final int SYMBOL_BYTES = 24;

    /** The first version of glibc for each processor. */
    private static final Map<Integer, Version> FIRST_VERSIONS = Map.of(MACHINE_AMD64, new Version("GLIBC_2.2.5", 0x09691a75),
        MACHINE_ARM64, new Version("GLIBC_2.17", 0x06969197));

    /** A version of symbols, and the ELF hash of its name. */
    private record Version(String name, int hash) {
    }

    private record Section(int type, int offset, int size, int link, int entries) {
    }

    private final ByteBuffer file;
    private final Version firstVersion;
    private final List<Section> sections;

    private OlderGlibc(final ByteBuffer file, final Version firstVersion) {
        this.file = file;
        this.firstVersion = firstVersion;
        final int first = (int) file.getLong(40);
        sections = IntStream.range(0, file.getShort(60)).map(nth -> first + nth * HEADER_BYTES)
            .mapToObj(at -> new Section(file.getInt(at + 4), (int) file.getLong(at + 24), (int) file.getLong(at + 32), file.getInt(at + 40),
                file.getInt(at + 44)))
            .toList();
    }

    public static void main(final String[] paths) throws IOException {
        for (final String path : paths) {
            final ByteBuffer file = ByteBuffer.wrap(Files.readAllBytes(Path.of(path))).order(ByteOrder.LITTLE_ENDIAN);
            final boolean isProgram = file.limit() >= HEADER_BYTES && file.getInt(0) == MAGIC;
            final Version firstVersion = isProgram ? FIRST_VERSIONS.get((int) file.getShort(18)) : null;
            if (firstVersion != null && new OlderGlibc(file, firstVersion).rebind()) {
                Files.write(Path.of(path), file.array());
            }
        }
    }

    /** Tells whether the file has changed, and is to be written. */
    private boolean rebind() {
        if (sections.stream().noneMatch(section -> section.type() == SECTION_NEEDED_VERSIONS)) {
            return false;
        }
        final Section needed = section(SECTION_NEEDED_VERSIONS);
        boolean changed = false;
        for (int library = needed.offset(), left = needed.entries(); left > 0; library += file.getInt(library + 12), left--) {
            int version = library + file.getInt(library + 8);
            for (int nth = 0; nth < file.getShort(library + 2); nth++, version += file.getInt(version + 12)) {
                if (name(file.getInt(version + 8)).equals(NEWER_VERSION)) {
                    if (!rebindVersion(version)) {
                        return false;
                    }
                    changed = true;
                }
            }
        }
        return changed;
    }

    /** Turns one needed version of one library into the first version. Tells whether all of its symbols exist there. */
    private boolean rebindVersion(final int version) {
        final Section symbols = section(SECTION_SYMBOLS);
        final int versionsOfSymbols = section(SECTION_SYMBOL_VERSIONS).offset();
        for (int nth = 0; nth < symbols.size() / SYMBOL_BYTES; nth++) {
            if (file.getShort(versionsOfSymbols + 2 * nth) == file.getShort(version + 6)) {
                final int symbol = symbols.offset() + nth * SYMBOL_BYTES;
                final int newName = file.getInt(symbol);
                // The old name is the end of the new one, so the table of names need not change.
                final int oldName = name(newName).startsWith(VARIANT_PREFIX) ? newName + VARIANT_PREFIX.length() : newName;
                if (!IN_FIRST_VERSION.contains(name(oldName))) {
                    return false;
                }
                file.putInt(symbol, oldName);
            }
        }
        final int versionName = names().indexOf(firstVersion.name() + '\0');
        file.putInt(version, firstVersion.hash()).putInt(version + 8, versionName);
        return versionName >= 0;
    }

    private Section section(final int type) {
        return sections.stream().filter(section -> section.type() == type).findFirst().orElseThrow();
    }

    private String names() {
        final Section names = sections.get(section(SECTION_SYMBOLS).link());
        return new String(file.array(), names.offset(), names.size(), StandardCharsets.ISO_8859_1);
    }

    private String name(final int offset) {
        final String names = names();
        return names.substring(offset, names.indexOf('\0', offset));
    }
}
