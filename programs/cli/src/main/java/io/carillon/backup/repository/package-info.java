// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** What the objects in a place mean: pieces, bases, and the timelines that they form. See docs/internals/backup.md. */
package io.carillon.backup.repository;
