// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** The endpoint for applications: a process that speaks the MySQL protocol, and hides from clients what happens to the servers. */
package io.carillon.endpoint;
