// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** The stored programs and views of the cluster, and what they may have left in the sessions that used them. */
package io.carillon.endpoint.programs;
