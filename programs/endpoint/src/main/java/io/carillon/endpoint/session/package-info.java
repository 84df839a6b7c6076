// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** A client's session, its server, and what is repeated when that fails. */
package io.carillon.endpoint.session;
