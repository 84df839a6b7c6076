// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

// Preloaded last, it keeps what was preloaded before it from the programs that this one starts: scripts of snapshots hang under a
// sanitizer.

#include <stdlib.h>

static void __attribute__((constructor)) forget(void) { unsetenv("LD_PRELOAD"); }
