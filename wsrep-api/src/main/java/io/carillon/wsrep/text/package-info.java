// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

/** Text for operators and from them: advice, and what every part of the product reads their files with. */
package io.carillon.wsrep.text;

