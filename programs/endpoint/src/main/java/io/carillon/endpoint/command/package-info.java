// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Commands at one server: the connection that carries them, prepared statements, and the journal of the open transaction. */
package io.carillon.endpoint.command;
