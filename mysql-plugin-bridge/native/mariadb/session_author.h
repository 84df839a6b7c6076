// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The account of MariaDB's client, for carillon log.
#ifndef CARILLON_SESSION_AUTHOR_H
#define CARILLON_SESSION_AUTHOR_H

#include "write_set/write_set.h"

// Names this thread's session as the author of the write set. In another server than MariaDB it does nothing.
void session_author_annotate(struct write_set *ws);

#endif
