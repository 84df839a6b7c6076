// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.feed;

import java.io.IOException;

/** A log or an archive lacks records that are needed, and waiting will not bring them. */
public final class FeedGapException extends IOException {
    public FeedGapException(final String message) {
        super(message);
    }
}
