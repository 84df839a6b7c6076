// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Issues certificates, and writes files that hold secrets. */
package io.carillon.setup.certificate;
