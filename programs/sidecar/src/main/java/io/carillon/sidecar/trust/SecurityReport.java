// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.trust;

import java.util.List;

/**
 * What a member tells the others about the protection of its traffic.
 *
 * @param awaited the members on which {@code carillon secure} has yet to run.
 * @param trouble why it cannot keep its certificates current; empty if it can, or has no roster.
 */
public record SecurityReport(boolean hasOpenLinks, boolean hasClearSnapshots, List<String> awaited, String trouble) {
    public static final SecurityReport NONE = new SecurityReport(false, false, List.of(), "");
}
