// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.repository;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.carillon.backup.place.ObjectStore;
import io.carillon.backup.place.UnreadableObjectException;
import io.carillon.certification.log.LogKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class EnvelopeTest {
    private static final byte[] CONTENT = "a row of the shop".getBytes(StandardCharsets.UTF_8);

    private final LogKey key = LogKey.random();
    private final Envelope clear = new Envelope(List.of(), false);
    private final Envelope sealed = new Envelope(List.of(key), false);

    private static void assertRefused(final Envelope reader, final String name, final byte[] object, final String words) {
        final String said = assertThrows(UnreadableObjectException.class, () -> reader.open(name, object)).getMessage();
        assertTrue(said.contains(words), said);
    }

    @Test
    void anyChangedByteAnyCutAndAnotherNameAreRefused() throws IOException {
        for (final Envelope envelope : List.of(clear, sealed)) {
            final byte[] object = envelope.seal("a", CONTENT, CONTENT.length);
            assertArrayEquals(CONTENT, envelope.open("a", object));
            assertEquals(envelope == clear, new String(object, StandardCharsets.ISO_8859_1).contains("shop"));
            assertRefused(envelope, "b", object, "foreign");
            for (int i = 0; i < object.length; i++) {
                assertRefused(envelope, "a", Arrays.copyOf(object, i), "damaged");
                final byte[] changed = object.clone();
                changed[i] ^= 1;
                assertRefused(envelope, "a", changed, "damaged");
            }
        }
    }

    @Test
    void anObjectNamesItsKey() throws IOException {
        final byte[] object = sealed.seal("a", CONTENT, CONTENT.length);
        assertRefused(clear, "a", object, "--key-file");
        assertRefused(new Envelope(List.of(LogKey.random()), false), "a", object, "encrypted with the key " + key);
        assertArrayEquals(CONTENT, new Envelope(List.of(key, LogKey.random()), false).open("a", object));
    }

    @Test
    void withAKeyAnObjectInClearNeedsConsent() throws IOException {
        final byte[] object = clear.seal("a", CONTENT, CONTENT.length);
        assertRefused(sealed, "a", object, "--allow-unencrypted");
        assertArrayEquals(CONTENT, new Envelope(List.of(key), true).open("a", object));
    }

    @Test
    void theLargestRandomContentFitsIntoAnObject() throws IOException {
        final byte[] content = new byte[Envelope.CONTENT_LENGTH_MAX];
        new Random(1).nextBytes(content);
        assertTrue(sealed.seal("a", content, content.length).length <= ObjectStore.OBJECT_LENGTH_MAX);
    }
}
