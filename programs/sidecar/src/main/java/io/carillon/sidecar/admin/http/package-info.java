// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** What a sidecar answers by HTTP: health checks, metrics, its status and the live page. */
package io.carillon.sidecar.admin.http;
