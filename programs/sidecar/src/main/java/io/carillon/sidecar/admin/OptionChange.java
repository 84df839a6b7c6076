// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.admin;

import java.util.List;

/**
 * The answer to {@code carillon set}.
 *
 * @param warnings for the operator: options without effect, and variables of the server that do not show the change.
 * @param error what has failed although the options were accepted; empty if nothing has.
 */
public record OptionChange(List<String> warnings, String error) {
}
