// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** The process from start to end: settings, listeners, threads. */
package io.carillon.endpoint.process;
