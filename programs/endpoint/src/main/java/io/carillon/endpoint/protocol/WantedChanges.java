// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

import java.util.Locale;
import java.util.Set;

/**
 * Which changes of its session a client is told, as far as it asked: the server tells the endpoint more.
 *
 * <p><b>Threading:</b> the session's event loop.
 */
public final class WantedChanges {
    /** Variables of {@code session_track_*}. */
    public static final String VARIABLES = "session_track_system_variables";
    public static final String SCHEMA = "session_track_schema";
    public static final String UNNAMED = "session_track_state_change";
    public static final String TRANSACTION = "session_track_transaction_info";
    private static final int TYPE_VARIABLE = 0;
    private static final int TYPE_SCHEMA = 1;
    private static final int TYPE_UNNAMED = 2;
    private static final int TYPE_CHARACTERISTICS = 4;
    private static final int TYPE_TRANSACTION = 5;

    private final boolean tracks;
    private Set<String> variables = Set.of();
    private boolean takesAll;
    private boolean schema = true;
    private boolean unnamed;
    private boolean characteristics;
    private boolean transaction;

    /** {@code tracks}: the client reads such changes at all. */
    public WantedChanges(final boolean tracks) {
        this.tracks = tracks;
        variables("autocommit,character_set_client,character_set_connection,character_set_results,time_zone");
    }

    public boolean tracks() {
        return tracks;
    }

    /** The client set a variable of {@code session_track_*}; false: it is another one. */
    public boolean set(final String name, final String value) {
        final boolean on = "ON".equalsIgnoreCase(value) || "1".equals(value);
        switch (name) {
            case VARIABLES -> variables(value);
            case SCHEMA -> schema = on;
            case UNNAMED -> unnamed = on;
            case TRANSACTION -> {
                characteristics = "CHARACTERISTICS".equalsIgnoreCase(value);
                transaction = characteristics || "STATE".equalsIgnoreCase(value);
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private void variables(final String list) {
        takesAll = "*".equals(list.trim());
        variables = Set.of(java.util.Arrays.stream(list.split(",")).map(name -> name.trim().toLowerCase(Locale.ROOT)).distinct()
            .toArray(String[]::new));
    }

    boolean takes(final int type, final String variable) {
        return switch (type) {
            // A driver that hears of redirect_url leaves the endpoint for a server.
            case TYPE_VARIABLE -> !"redirect_url".equals(variable) && (takesAll || variables.contains(variable.toLowerCase(Locale.ROOT)));
            case TYPE_SCHEMA -> schema;
            case TYPE_UNNAMED -> unnamed;
            case TYPE_CHARACTERISTICS -> characteristics;
            case TYPE_TRANSACTION -> transaction;
            default -> true;
        };
    }
}
