// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.doctor.program;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** The symbols that a 64-bit program or library exports. The file is read, and none of its code runs. */
final class ElfExports {
    private static final int MAGIC = 0x464C457F;
    private static final short WIDE_AND_LITTLE_ENDIAN = 0x0102;
    private static final int SHT_DYNSYM = 11;
    private static final int SECTION_BYTES = 64;
    private static final int SYMBOL_BYTES = 24;

    // The offsets of fields, under the names that elf(5) gives them.
    private static final int EI_CLASS = 4;
    private static final int E_SHOFF = 40;
    private static final int E_SHNUM = 60;
    private static final int SH_TYPE = 4;
    private static final int SH_ADDR = 16;
    private static final int SH_OFFSET = 24;
    private static final int SH_SIZE = 32;
    private static final int SH_LINK = 40;
    private static final int ST_SHNDX = 6;
    private static final int ST_VALUE = 8;
    private static final int ST_SIZE = 16;

    private final Path path;
    private final ByteBuffer file;
    /** By its name, where the entry of each wanted symbol stands in the file. */
    private final Map<String, Integer> entries = new HashMap<>();

    /** A server has tens of thousands of symbols, so only those in {@code wanted} are kept. */
    ElfExports(final Path path, final Set<String> wanted) throws IOException {
        this.path = path;
        try (FileChannel channel = FileChannel.open(path)) {
            file = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size()).order(ByteOrder.LITTLE_ENDIAN);
            if (file.getInt(0) != MAGIC || file.getShort(EI_CLASS) != WIDE_AND_LITTLE_ENDIAN) {
                throw new IOException(path + " is no binary for 64-bit Linux");
            }
            readSymbols(wanted);
        } catch (final IndexOutOfBoundsException | ArithmeticException e) {
            throw damaged(e);
        }
    }

    boolean has(final String name) {
        return entries.containsKey(name);
    }

    /** The texts in an exported constant that holds nothing but texts and zeros. */
    List<String> texts(final String name) throws IOException {
        final Integer entry = entries.get(name);
        if (entry == null) {
            throw new IOException(path + " does not export " + name);
        }
        try {
            final int section = section(file.getChar(entry + ST_SHNDX));
            final int start = number(section + SH_OFFSET) + number(entry + ST_VALUE) - number(section + SH_ADDR);
            return List.of(text(start, number(entry + ST_SIZE)).split("\0+"));
        } catch (final IndexOutOfBoundsException | ArithmeticException e) {
            throw damaged(e);
        }
    }

    private void readSymbols(final Set<String> wanted) throws IOException {
        final int table = IntStream.range(0, file.getChar(E_SHNUM)).map(this::section).filter(at -> file.getInt(at + SH_TYPE) == SHT_DYNSYM)
            .findFirst().orElseThrow(() -> new IOException(path + " has no table of dynamic symbols"));
        final int names = number(section(file.getInt(table + SH_LINK)) + SH_OFFSET);
        final int first = number(table + SH_OFFSET);
        for (int entry = first; entry < first + number(table + SH_SIZE); entry += SYMBOL_BYTES) {
            final String name = nameAt(names + file.getInt(entry));
            if (file.getChar(entry + ST_SHNDX) != 0 && wanted.contains(name)) { // a symbol without a section is imported
                entries.put(name, entry);
            }
        }
    }

    private int section(final int index) {
        return number(E_SHOFF) + index * SECTION_BYTES;
    }

    private int number(final int at) {
        return Math.toIntExact(file.getLong(at));
    }

    private String nameAt(final int start) {
        int end = start;
        while (file.get(end) != 0) {
            end++;
        }
        return text(start, end - start);
    }

    private String text(final int start, final int length) {
        return StandardCharsets.UTF_8.decode(file.slice(start, length)).toString();
    }

    private IOException damaged(final RuntimeException cause) {
        return new IOException(path + " is cut off or damaged", cause);
    }
}
