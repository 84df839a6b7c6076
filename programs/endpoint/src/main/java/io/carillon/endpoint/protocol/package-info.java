// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Packets of the MySQL protocol, without I/O. */
package io.carillon.endpoint.protocol;
