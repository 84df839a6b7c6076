// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** What the endpoint beside a sidecar is told of the cluster. */
package io.carillon.sidecar.feed;
