// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Locale;

/** How much something should worry the operator; the worst comes first. */
public enum Level {
    ERROR, WARNING, NOTE, OK;

    @JsonValue
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
