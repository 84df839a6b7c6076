// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Streams to servers: onto the local server's Unix socket, or through the endpoint beside another one. */
package io.carillon.endpoint.link;
