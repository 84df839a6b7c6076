// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.backup;

import io.carillon.sidecar.scrub.ScrubJson;
import java.io.IOException;

/** The records of backups as lines of JSON. The rules are the scrub's: unknown fields are ignored, and no text may be missing. */
public final class BackupJson {
    private BackupJson() {
    }

    /** One line, without its end. */
    public static String write(final Object document) {
        return ScrubJson.write(document);
    }

    public static <T> T read(final String text, final Class<T> type) throws IOException {
        return ScrubJson.read(text, type);
    }
}
