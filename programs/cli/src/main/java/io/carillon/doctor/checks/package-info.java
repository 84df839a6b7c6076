// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** One class for each subject that the doctor checks. None of them changes anything. */
package io.carillon.doctor.checks;
