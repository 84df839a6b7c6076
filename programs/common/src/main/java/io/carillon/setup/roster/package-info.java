// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/**
 * Who belongs to a cluster: tokens, enrolment, removal and rotation (docs/internals/roster.md). Files, sockets, keys and the clock come
 * through interfaces, so that the simulator runs this code.
 */
package io.carillon.setup.roster;
