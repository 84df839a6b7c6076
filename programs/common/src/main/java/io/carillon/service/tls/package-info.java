// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Certificates of a listening process, which are replaced while it runs. */
package io.carillon.service.tls;
