// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.repository;

import io.carillon.backup.feed.Branch;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.UUID;

/**
 * Describes a base. It is written last, so a base without a manifest does not exist.
 *
 * @param id begins with the time at which the upload began.
 * @param bytes of the stream that the objects hold; {@code sha256} is the hash of that stream.
 * @param keyId empty if the base is not encrypted.
 */
public record BaseManifest(Branch branch, String id, BaseFacts facts, long finishedMs, int objects, long bytes, long storedBytes,
    String sha256, String keyId) {
    static final String ID = "\\d{8}T\\d{6}Z-[0-9a-f]{8}";

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    static String newId(final long timeMs) {
        return idPrefix(timeMs) + "-" + UUID.randomUUID().toString().substring(0, 8);
    }

    static String idPrefix(final long timeMs) {
        return TIME.format(Instant.ofEpochMilli(timeMs));
    }

    static boolean isManifest(final String name) {
        return name.matches("[^/]+/bases/" + ID);
    }

    static String folder(final Branch branch) {
        return branch + "/bases";
    }

    static String allData(final Branch branch) {
        return branch + "/data";
    }

    String name() {
        return folder(branch) + "/" + id;
    }

    String dataFolder() {
        return allData(branch) + "/" + id;
    }

    String objectName(final int number) {
        return objectName(branch, id, number);
    }

    static String objectName(final Branch branch, final String id, final int number) {
        return String.format(Locale.ROOT, "%s/%s/%08d", allData(branch), id, number);
    }

    static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (final NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime has no SHA-256", e);
        }
    }
}
