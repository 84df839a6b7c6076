// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Rules beside those of files' modes: what they refuse looks like a wrong owner, and no chown mends it.
#ifndef CARILLON_CONFINED_H
#define CARILLON_CONFINED_H

#include <stddef.h>

enum { CONFINEMENT_LENGTH = 256 };

// What to add to a message: that AppArmor or SELinux may be why `error` came. Empty with others; valid until the next call of this thread.
const char *confinement(int error);
const char *confinement_by(const char *label_file, int error, char *text, size_t size);

#endif
