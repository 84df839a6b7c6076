// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin;

/** What a process that takes a base must know of its node, and cannot ask the server. */
public record BaseConditions(boolean isLogEncrypted, boolean isDonating) {
    public static final String REQUEST = "base-conditions";
}
