// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.certification.log;

import io.carillon.wsrep.text.SavedText;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a node.
 *
 * @param all the keys that can decrypt; the last one is the newest.
 * @param encrypts whether what is written from now on is encrypted, with the newest key.
 */
public record LogKeys(List<LogKey> all, boolean encrypts) {
    /** Of a node that neither writes nor reads anything encrypted. */
    public static final LogKeys NONE = new LogKeys(List.of(), false);

    private static final long FILE_LENGTH_MAX = 1 << 20;

    /** Checks that there is a key to encrypt with. */
    public LogKeys {
        all = List.copyOf(all);
        if (encrypts && all.isEmpty()) {
            throw new IllegalArgumentException("encryption needs a key");
        }
    }

    /** Reads a key file: 64 hexadecimal digits on each line. The message of an exception never shows a line, which may be a secret. */
    public static List<LogKey> read(final Path file) throws IOException {
        final String remedy = ". Each line has a key of 64 hexadecimal digits, as 'openssl rand -hex 32' prints it";
        final List<String> lines = linesOf(file);
        final List<LogKey> keys = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            final String line = SavedText.strip(lines.get(i));
            if (line.length() == 2 * LogKey.LENGTH && line.chars().allMatch(HexFormat::isHexDigit)) {
                keys.add(new LogKey(HexFormat.of().parseHex(line)));
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                throw new IOException("line " + (i + 1) + " of the key file " + file + " is no key" + remedy);
            }
        }
        if (keys.isEmpty()) {
            throw new IOException("the key file " + file + " has no key" + remedy);
        }
        return keys;
    }

    private static List<String> linesOf(final Path file) throws IOException {
        try {
            if (Files.size(file) > FILE_LENGTH_MAX || !Files.isRegularFile(file)) {
                throw new IOException("the key file " + file + " is no regular file of at most 1 MiB");
            }
            return SavedText.read(file).lines().toList();
        } catch (final NoSuchFileException e) {
            throw new IOException("the key file " + file + " does not exist. Restore it, or make one with 'openssl rand -hex 32'", e);
        } catch (final AccessDeniedException e) {
            throw new IOException("the key file " + file + " cannot be read: permission denied. Give it to the server's user", e);
        }
    }

    /** The key for what is written from now on, or null if that is not encrypted. */
    public @Nullable LogKey current() {
        return encrypts ? all.getLast() : null;
    }

    int currentId() {
        return encrypts ? all.getLast().id() : LogKey.NO_ID;
    }

    /** The key that {@code file} names by {@code id}. */
    LogKey require(final int id, final Object file) throws IOException {
        for (final LogKey key : all.reversed()) {
            if (key.id() == id) {
                return key;
            }
        }
        throw new IOException(file + " is encrypted with the key " + LogKey.nameOf(id) + ", which is missing (there "
            + (all.isEmpty() ? "is no key" : "are only " + all) + "). Restore that key in carillon.log.key_file, or the server's keyring");
    }
}
