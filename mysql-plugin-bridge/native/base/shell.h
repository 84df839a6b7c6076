// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Keeps what other nodes say from acting in the server's command lines.
#ifndef CARILLON_SHELL_H
#define CARILLON_SHELL_H

#include <stdbool.h>
#include <stddef.h>

// Has `_` in place of what a shell acts upon, where the server does not see to that itself.
void shell_disarm(char *text);
// Whether a server of this version does.
bool shell_is_guarded(const char *version);
// The first character of a snapshot's request that a shell would act upon; NULL: there is none.
const char *shell_danger(const char *request, size_t length);

#endif
