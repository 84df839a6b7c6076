// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** The program {@code carillon}. */
package io.carillon.sidecar;

