// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A child process takes nothing with it that is meant for the server.
#ifndef CARILLON_DETACH_H
#define CARILLON_DETACH_H

#include <sys/types.h>

// In a new process, in the memory of its parent after vfork: only system calls, and nothing is written but on its stack. It has nothing of
// the server's signals and terminal, and ends with it.
void child_detach(pid_t parent, void (*on_term)(int));
// The variables of this process but those that begin so, to be freed; NULL: memory ran out.
char **environment_without(const char *start);

#endif
