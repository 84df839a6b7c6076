// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.admin;

import java.util.List;
import java.util.Map;

/**
 * What an endpoint says of itself to the command line.
 *
 * @param pid of its process.
 * @param listens addresses for clients.
 * @param node name of the node beside it; empty before its sidecar answered.
 * @param state of that node, as {@code wsrep_local_state_comment}.
 * @param primary whether the node is in a primary view.
 * @param writer name of the member on which this endpoint's clients write; empty: none.
 * @param draining whether it takes no new clients.
 * @param members of the view.
 * @param figures by name, what sessions count.
 */
public record EndpointStatus(String version, long pid, List<String> listens, String node, String state, boolean primary, String writer,
    boolean draining, List<MemberStatus> members, Map<String, Long> figures) {
    /**
     * A member, as endpoints see it.
     *
     * @param endpoint address at which its server is reached; empty: not at all, but from its own endpoint.
     * @param draining whether it is to get no more clients.
     * @param clients of this endpoint that use its server.
     */
    public record MemberStatus(String name, String state, String endpoint, boolean draining, long clients) {
    }
}
