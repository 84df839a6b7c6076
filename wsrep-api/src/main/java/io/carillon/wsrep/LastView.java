// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

import java.util.UUID;

/**
 * The latest view of a group in which a server got write sets. Two sides that were both bootstrapped use the same seqnos, but never the
 * same epoch, so this tells which side the data is of when the node's log is gone.
 */
public record LastView(UUID group, long seqno, long epoch) {
}
