// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** What the doctor learns of a machine before it checks anything: the server's options, the running node, and SQL sessions. */
package io.carillon.doctor.setup;
