// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.text;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.carillon.certification.conflict.ConflictJournal;
import io.carillon.sidecar.admin.ConflictsStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What {@code carillon conflicts} prints. */
final class ConflictsTextTest {
    private static final ConflictsStatus.Party LOSER = new ConflictsStatus.Party("n1", -1, 77, 12);
    private static final ConflictsStatus.Party WINNER = new ConflictsStatus.Party("n2", 1001, 78, 13);

    @Test
    void saysWhatWasFoughtForAndWhoLost() {
        final ConflictsStatus status = new ConflictsStatus("n1", 0, 3, 1, 0,
            List.of(new ConflictsStatus.Table("shop.stock", 3), new ConflictsStatus.Table("shop.cart", 1)),
            List.of(new ConflictJournal.HotKey("shop.stock", 0xABCL, "7", 3), new ConflictJournal.HotKey("shop.cart", 0xDEFL, "", 1)),
            List.of(new ConflictsStatus.Conflict(0, true, "shop.cart", 0, "", LOSER, WINNER),
                new ConflictsStatus.Conflict(0, false, "shop.cart", 0xDEFL, "", WINNER, LOSER),
                new ConflictsStatus.Conflict(0, true, "shop.stock", 0xABCL, "7", LOSER, WINNER)));
        final String text = ConflictsText.of(new ObjectMapper().valueToTree(status), 10).replaceAll("\\d\\d\\d\\d-.*:00:00:", "DAY:")
            .replaceAll("\\d\\d:\\d\\d:\\d\\d[.]\\d+", "TIME");
        assertEquals("""
            n1, since DAY: 3 by certification (all nodes), 1 aborted (this node), 0 too far behind
            tables
                      3  shop.stock
                      1  shop.cart
            keys
                      3  shop.stock 7
                      1  shop.cart key 0000000000000def
            latest
              TIME  shop.cart: n1 connection 12 was aborted for n2 connection 13 (write set 1001)
              TIME  shop.cart key 0000000000000def: n2 connection 13 (write set 1001) lost to n1 connection 12
              TIME  shop.stock 7: n1 connection 12 was aborted for n2 connection 13 (write set 1001)
            """, text);
    }
}
