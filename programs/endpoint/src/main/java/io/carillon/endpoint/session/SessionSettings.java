// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

/**
 * What holds for all sessions.
 *
 * @param oneWriter whether all clients write at the member that the group names; else each at the endpoint's own server.
 * @param replays whether a transaction that the group refused is repeated.
 * @param holdMs how long a statement waits for a server when there is none.
 * @param idleReadTimeoutMs how long a transaction that only reads may stay idle on a former writer.
 * @param connectionsMax clients at a time; beyond it a new one gets error 1040.
 * @param systemUser login name that servers take from this process without a password, so from no client.
 * @param movesAlways for tests: a session changes its server before each statement outside of a transaction.
 */
public record SessionSettings(boolean oneWriter, boolean replays, long holdMs, long idleReadTimeoutMs, int connectionsMax,
    String systemUser, boolean movesAlways) {
}
