// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin;

import java.io.IOException;

/** Another process, which takes the place of this one. */
public interface Replacement {
    /** Starts it, and returns when it is ready. Throws {@link IOException} where it is not going to be. */
    void start() throws IOException;

    long pid();
}
