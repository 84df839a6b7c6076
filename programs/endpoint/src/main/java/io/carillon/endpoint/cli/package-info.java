// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** {@code carillon endpoint}: runs the process, or asks a running one. */
package io.carillon.endpoint.cli;
