// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** {@code carillon address}: the process that puts moving addresses on a machine's network interface, and removes them. */
package io.carillon.sidecar.address;
