// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.repository;

import io.carillon.backup.place.UnreadableObjectException;

/** The object may be whole, but the reader's keys are not those with which it was stored. */
public final class UnfitKeyException extends UnreadableObjectException {
    UnfitKeyException(final String name, final String trouble) {
        super(name, trouble);
    }
}
