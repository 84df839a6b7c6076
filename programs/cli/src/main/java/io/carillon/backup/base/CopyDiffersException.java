// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import java.io.IOException;

/** A copy is not known to have the objects of its source. The message says why, as a clause about "it". */
public final class CopyDiffersException extends IOException {
    CopyDiffersException(final String difference) {
        super(difference);
    }
}
