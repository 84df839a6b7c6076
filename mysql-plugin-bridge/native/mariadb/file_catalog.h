// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The catalog of a MariaDB server, as its data directory has it: docs/internals/copies.md.
#ifndef CARILLON_FILE_CATALOG_H
#define CARILLON_FILE_CATALOG_H

#include "base/text.h"
#include "base/wsrep_abi.h"

// Stores the catalog in a file that every tool copies. No DDL may run meanwhile. False: errno has the reason.
bool file_catalog_store(const char *data_dir, wsrep_gtid_t position, bool is_for_mariabackup);
void file_catalog_remove(const char *data_dir);

enum file_catalog_verdict { FILE_CATALOG_EQUAL, FILE_CATALOG_DIFFERS, FILE_CATALOG_ABSENT };

// Compares the data directory with the file that was copied into it, unless that is older than `earliest` or of another history.
// `why` gets the difference.
enum file_catalog_verdict file_catalog_compare(const char *data_dir, wsrep_gtid_t earliest, struct text *why);

#endif
