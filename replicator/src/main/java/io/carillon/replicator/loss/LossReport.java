// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.loss;

/**
 * A report that acknowledged commits may have been lost.
 *
 * @param time when the node noticed it, in ISO 8601 and UTC.
 * @param text what happened, and where the write sets are; one line.
 */
public record LossReport(String time, String text) {
}
