// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.archive;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.repository.BaseFacts;
import io.carillon.backup.repository.Repository;
import io.carillon.backup.repository.RestorePoint;
import io.carillon.backup.repository.RestoreTarget;
import io.carillon.backup.repository.Verification;
import io.carillon.certification.log.LogKey;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Every later version must read these objects. Each line of the file has a name, and the object in Base64. */
class ArchiveFormatTest {
    @Test
    @Tag("full")
    void readsFormat1() throws IOException {
        final ModelLog log = new ModelLog(new Random(1)).write(2).mark(1000).restart();
        log.writeOfLength(0);
        log.records.addAll(List.of(new FeedRecord.FailedDdl(5, 3, 1050), new FeedRecord.Altered(5, "shop", "ALTER TABLE t FORCE"),
            new FeedRecord.WriteSet(6, 2, 65, true, new UUID(1, 2), 3, 4, new byte[0], new byte[0], 3, new byte[] {1}),
            new FeedRecord.Part(6, new byte[] {2}, false), new FeedRecord.Part(6, new byte[] {3}, true)));
        final BaseFacts facts =
            new BaseFacts(2, 3, 500, "n1", "MySQL 8.4.2", "8.4.2", "clone", 9, Map.of("innodb_page_size", "16384"), false);
        final MemoryPlace place = new MemoryPlace();
        final Repository repository = new Repository(place, List.of(new LogKey(new byte[LogKey.LENGTH])), true);
        try (InputStream saved = getClass().getResourceAsStream("/archive-format-1.txt")) {
            new String(saved.readAllBytes(), StandardCharsets.US_ASCII).lines().map(line -> line.split(" "))
                .forEach(object -> place.objects.put(object[0], Base64.getDecoder().decode(object[1])));
        }

        final RestorePoint point = RestorePoint.resolve(repository, null, new RestoreTarget.End());
        assertEquals(6, point.seqno());
        assertEquals(facts, point.base().facts());
        assertArrayEquals(new byte[] {7}, repository.openBase(point.base()).readAllBytes());
        assertEquals(ModelLog.drain(log.read(1)), ModelLog.drain(point.timeline().read(1)));
        assertEquals(new Verification(2000, "equal", ""), point.timeline().verification());
    }
}
