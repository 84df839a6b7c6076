// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** What operators see of the whole cluster: one overview for the live page and the command line, and the metrics. */
package io.carillon.sidecar.monitor;
