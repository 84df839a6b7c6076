// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** What the server's program says without being started: its version, its symbols, and how it reads its option files. */
package io.carillon.doctor.program;
