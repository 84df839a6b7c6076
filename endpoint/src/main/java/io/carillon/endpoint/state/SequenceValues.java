// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.state;

import java.util.HashMap;
import java.util.Map;

/**
 * The sequences from which a session has drawn. No statement sets what {@code LASTVAL} answers, and most clients that draw never ask. So
 * only a session that has asked stays at its server, and one that first asks after a change of servers is told.
 *
 * <p><b>Threading:</b> the client's event loop.
 */
final class SequenceValues {
    private static final int NAMES_MAX = 1024;

    /** Name -> whether the last value is at an earlier server. */
    private final Map<String, Boolean> isLost = new HashMap<>();
    private boolean pins;

    void drawn(final String name) {
        if (isLost.size() < NAMES_MAX) {
            isLost.put(name, false);
        } else {
            isLost.replace(name, false);
            pins = true;
        }
    }

    void asked() {
        pins = true;
    }

    boolean pins() {
        return pins;
    }

    boolean isLost(final String name) {
        return isLost.getOrDefault(name, false);
    }

    void serverChanged() {
        isLost.replaceAll((name, before) -> true);
    }

    void clear() {
        isLost.clear();
        pins = false;
    }
}
