// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** What is said to operators: status, sessions, metrics, and the command line. */
package io.carillon.endpoint.admin;
