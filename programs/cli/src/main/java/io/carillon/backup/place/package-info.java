// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Where the objects of a backup are stored: a directory or an S3 bucket. Nothing here knows what the objects mean. */
package io.carillon.backup.place;
