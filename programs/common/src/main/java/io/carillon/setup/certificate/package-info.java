// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Issues certificates. */
package io.carillon.setup.certificate;
