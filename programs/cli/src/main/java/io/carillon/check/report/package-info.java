// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** What a check has found, as text and as JSON, and its progress bar. */
package io.carillon.check.report;
