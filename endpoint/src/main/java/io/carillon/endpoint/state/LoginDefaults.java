// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.state;

import io.carillon.endpoint.protocol.SessionChanges;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The variables that change what statements do, with the values that a session got at its login. The session keeps them when it moves,
 * also if the global values have changed since, or differ between servers.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
public final class LoginDefaults implements SessionChanges {
    private static final List<String> NAMES = List.of("completion_type", SystemVariables.SQL_MODE, "time_zone");

    /** {@link SessionState#TRACK} for a new session. A server reports a variable that is set to its own value, so no query is needed. */
    public static final String TRACK = NAMES.stream().map(name -> ", " + name + "=@@" + name)
        .collect(Collectors.joining("", SessionState.TRACK, ""));

    private final SystemVariables variables;

    LoginDefaults(final SystemVariables variables) {
        this.variables = variables;
    }

    @Override
    public void variable(final String name, final String value) {
        if (NAMES.contains(name)) {
            variables.put(name, value);
        }
    }
}
