// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class GroupOriginTest {
    private static final Instant MARCH = Instant.parse("2026-03-02T08:14:29Z");
    private static final Instant JUNE = Instant.parse("2126-06-01T00:00:00Z");
    private static final UUID RELEASED = UUID.fromString("cb2f6b16-a051-4b1a-ac85-beb4e6745efc");

    private static GroupOrigin first(final GroupOrigin.Kind kind, final Instant began) {
        return GroupOrigin.of(GroupOrigin.first(kind, began, UUID.randomUUID()));
    }

    private static GroupOrigin restoredFrom(final GroupOrigin origin, final Instant began) {
        return GroupOrigin.of(origin.successor(began, UUID.randomUUID()));
    }

    @Test
    void theLayoutOfTheUuidStays() {
        final UUID stored = UUID.fromString("cb2f6b1a-6951-8b95-ac85-beb4e6745efc");
        assertEquals(stored, GroupOrigin.first(GroupOrigin.Kind.EMPTY, MARCH, RELEASED));
        assertEquals("which began without databases at 2026-03-02T08:14:29Z", GroupOrigin.of(stored).text());
        assertEquals(JUNE, first(GroupOrigin.Kind.DATABASES, JUNE).began());
    }

    @Test
    void neitherAnEmptyClusterNorItsCopySupersedesAnother() {
        final GroupOrigin empty = first(GroupOrigin.Kind.EMPTY, JUNE);
        assertFalse(empty.supersedes(GroupOrigin.of(RELEASED)));
        assertFalse(restoredFrom(empty, JUNE).supersedes(GroupOrigin.of(RELEASED)));
    }

    @Test
    void aClusterOfUnknownOriginSupersedesNone() {
        assertEquals(GroupOrigin.Kind.UNKNOWN, GroupOrigin.of(RELEASED).kind());
        assertFalse(GroupOrigin.of(RELEASED).supersedes(GroupOrigin.of(UUID.randomUUID())));
    }

    @Test
    void aRestoredBackupSupersedesItsClusterWhateverTheClockSays() {
        for (final GroupOrigin original : List.of(GroupOrigin.of(RELEASED), first(GroupOrigin.Kind.DATABASES, JUNE))) {
            final GroupOrigin restored = restoredFrom(original, MARCH);
            assertTrue(restored.supersedes(original));
            assertFalse(original.supersedes(restored));
        }
    }

    @Test
    void theDatabasesOfAPlainServerSupersedeNoCluster() {
        assertFalse(first(GroupOrigin.Kind.DATABASES, JUNE).supersedes(first(GroupOrigin.Kind.EMPTY, MARCH)));
        assertFalse(first(GroupOrigin.Kind.DATABASES, MARCH).supersedes(first(GroupOrigin.Kind.EMPTY, JUNE)));
    }
}
