// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The status variables wsrep_*: the provider's, and those that a server with wsrep patches adds.
#ifndef CARILLON_MYSQL_SHOWN_H
#define CARILLON_MYSQL_SHOWN_H

#include "mysql/server/server.h"

extern struct shown shown_status[];

#endif
