// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import java.io.IOException;

/** The restore cannot continue until the operator decides something. The same command would fail in the same way again. */
public final class RestoreHalt extends IOException {
    RestoreHalt(final String message) {
        super(message);
    }
}
