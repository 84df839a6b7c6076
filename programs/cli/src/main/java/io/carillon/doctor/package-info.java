// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** {@code carillon doctor}: its command line, and what it prints. */
package io.carillon.doctor;
