// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/**
 * What a session's last statements left at its server, and what the client may still ask for: counts, warnings and ids. After a move or a
 * replay the client gets the true value or an error.
 */
package io.carillon.endpoint.leftovers;
