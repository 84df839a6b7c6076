// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// With wsrep, MariaDB refuses CREATE SEQUENCE and ALTER SEQUENCE unless they say NOCACHE or INCREMENT BY 0. The provider hides the size
// of the cache from that check, and puts it back before the server uses it.
#ifndef CARILLON_SEQUENCE_DDL_H
#define CARILLON_SEQUENCE_DDL_H

#include <stdbool.h>

// `may_have_cache` judges each such statement. False: the server lacks a symbol or has failed a probe.
bool sequence_ddl_install(bool (*may_have_cache)(void *session));
// The server has done its checks, and turns to the table.
void sequence_ddl_restore_cache(void);

#endif
