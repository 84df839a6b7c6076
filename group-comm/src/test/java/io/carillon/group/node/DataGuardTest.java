// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.carillon.group.DataGuard;
import io.carillon.group.GroupOrigin;
import io.carillon.group.transport.tcp.MeshNode;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The time limit only turns a hang into a failure. */
@Timeout(120)
final class DataGuardTest {
    private static void look(final TestNode node, final List<String> addresses) throws Exception {
        node.on(() -> {
            node.node.join("shop", addresses, false, -1, new byte[0]);
            return null;
        });
    }

    @Test
    @Tag("full")
    void aLinkThatIsOlderThanThePeersGroupLeadsNoNodeIntoThatGroup() throws Exception {
        try (TestNode empty = new TestNode("empty", MeshNode.loopback()); TestNode full = new TestNode("full", MeshNode.loopback())) {
            full.on(() -> {
                full.node.guard(new DataGuard() {
                    @Override
                    public boolean mayJoin(final UUID group) {
                        return GroupOrigin.of(group).kind() != GroupOrigin.Kind.EMPTY;
                    }
                });
                return null;
            });
            look(empty, List.of());
            look(full, List.of("127.0.0.1:" + empty.port()));
            empty.until(() -> empty.node.view() != null && empty.node.view().members().size() == 2);
            empty.on(() -> {
                empty.node.bootstrap();
                return null;
            });

            full.until(() -> !full.node.strangers().isEmpty());
            assertEquals("empty", full.on(() -> full.node.strangers().getFirst().node()));
            assertEquals(0L, full.on(() -> full.node.log().endIndex()));
        }
    }
}
