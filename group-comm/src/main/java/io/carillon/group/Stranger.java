// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group;

import java.util.UUID;

/**
 * A running node that this node's list of addresses leads to, and that stays in another group.
 *
 * @param node its name, fit for a terminal.
 * @param isMutual its own list of addresses has this node, or has nobody.
 */
public record Stranger(String node, UUID group, boolean isPrimary, boolean isMutual) {
}
