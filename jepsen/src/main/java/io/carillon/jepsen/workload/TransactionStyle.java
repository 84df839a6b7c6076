// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.jepsen.workload;

/**
 * How clients run transactions on lists and registers.
 *
 * @param pauseMaxNs longest wait between two steps, so that transactions overlap.
 * @param keys in use at a time, all chosen equally often; {@link #HOT_KEYS}: a few, for which clients contend.
 * @param declaresReadOnly whether a transaction without writes says so as it begins.
 */
public record TransactionStyle(long pauseMaxNs, int keys, boolean declaresReadOnly) {
    public static final int HOT_KEYS = 0;
}
