// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** The HTTP listener of sidecars and endpoints. It only answers; nothing can be changed through it. */
package io.carillon.service.http;
