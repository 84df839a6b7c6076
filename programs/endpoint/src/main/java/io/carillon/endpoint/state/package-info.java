// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** What a client has changed in its session, and how another server gets the same. */
package io.carillon.endpoint.state;
