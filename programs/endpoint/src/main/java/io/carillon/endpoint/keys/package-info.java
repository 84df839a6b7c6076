// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Generated keys: which ones a client was told or can compute, and how a replay or another server gives its rows the same ones. */
package io.carillon.endpoint.keys;
