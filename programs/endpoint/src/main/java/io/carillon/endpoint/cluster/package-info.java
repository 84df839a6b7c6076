// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** What the sidecar beside the endpoint says of the cluster, and which server is whose. */
package io.carillon.endpoint.cluster;
