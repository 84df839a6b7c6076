// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/**
 * A replicated store for Java programs: named tables of sorted keys, transactions on any node, no server. Begin with {@link
 * io.carillon.sidecar.store.Store}.
 */
package io.carillon.sidecar.store;

