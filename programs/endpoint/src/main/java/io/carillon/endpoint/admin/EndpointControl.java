// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.admin;

import io.carillon.endpoint.session.SessionStatus;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What can be asked of a running endpoint, and told to it.
 *
 * <p><b>Threading:</b> any thread; nothing here blocks.
 */
public interface EndpointControl {
    /** How it is. */
    EndpointStatus status();

    /** Why a new client would get no server, in a sentence; null if it would. */
    @Nullable String unready();

    /** Completes when every thread that serves clients has done some work. */
    CompletableFuture<Void> ping();

    /** Its clients. */
    List<SessionStatus> sessions();

    /** Takes no new clients from now on, and sends those away that are not in a transaction, the others after it. */
    void drain();

    /** Ends a client's session; false: there is none with this id. */
    boolean kill(long id);
}
