// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** The roster on a real machine: its directory, its calls, and the TLS that it decides. */
package io.carillon.setup.trust;
