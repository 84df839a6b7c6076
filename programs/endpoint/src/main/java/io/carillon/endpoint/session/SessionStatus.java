// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

/**
 * One client, for operators.
 *
 * @param id of the connection, as the client knows it.
 * @param client address.
 * @param server name of the member whose server has the session; empty while it has none.
 * @param state what it does, in a word or two.
 * @param pinnedBy why it cannot change its server; empty: it can.
 * @param idleMs since the last statement ended; 0 while one runs.
 * @param statements so far.
 * @param replays transactions repeated after a conflict.
 * @param moves changes of its server.
 */
public record SessionStatus(long id, String user, String client, String server, String state, String pinnedBy, long idleMs,
    long statements, long replays, long moves) {
}
