// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.session;

import java.util.Locale;

/** What the endpoint counts. */
public enum SessionFigure {
    CLIENTS(true, "Clients that are connected"),
    PINNED(true, "Clients that cannot change their server"),
    WAITING(true, "Clients that wait for a server"),
    LOGINS(false, "Logins that a server accepted"),
    LOGINS_REFUSED(false, "Logins that were refused, and connections that ended before"),
    STATEMENTS(false, "Commands of clients"),
    CONFLICTS(false, "Transactions that the group refused"),
    REPLAYED(false, "Transactions that were replayed after a conflict, unnoticed by their clients"),
    REPLAYS_GIVEN_UP(false, "Transactions whose client got the conflict after all"),
    MOVED(false, "Sessions that went on at another server, unnoticed"),
    LOST(false, "Sessions that ended with their server"),
    COMMITS_LOOKED_UP(false, "Interrupted commits whose fate the log told"),
    BYTES_IN(false, "Bytes from clients"),
    BYTES_OUT(false, "Bytes to clients");

    private final boolean isGauge;
    private final String help;

    SessionFigure(final boolean isGauge, final String help) {
        this.isGauge = isGauge;
        this.help = help;
    }

    /** Name in lower case, words joined by {@code _}. */
    public String shownAs() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Whether it also goes down. */
    public boolean isGauge() {
        return isGauge;
    }

    public String help() {
        return help;
    }
}
