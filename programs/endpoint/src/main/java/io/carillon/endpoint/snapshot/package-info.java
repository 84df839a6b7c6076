// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Whether a read after a replay shows what the snapshot of the original transaction would have shown. */
package io.carillon.endpoint.snapshot;
