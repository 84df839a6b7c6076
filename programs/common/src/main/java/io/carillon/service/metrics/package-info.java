// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Metrics in Prometheus' text format. */
package io.carillon.service.metrics;
