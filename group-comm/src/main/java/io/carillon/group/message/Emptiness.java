// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.message;

import io.carillon.wsrep.DataContents;

/**
 * A member's word that it knows no group, and that nobody whom it could ask is silent (docs/internals/ring.md, section 13).
 *
 * @param expected {@code carillon.expect}: so many empty members begin a group.
 * @param data what the member's server has.
 */
public record Emptiness(int expected, DataContents data) {
}
