// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** A sidecar's answers as text for a terminal. */
package io.carillon.sidecar.text;
