// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Keys and certificates in PEM files, as every process reads them. */
package io.carillon.wsrep.tls;
