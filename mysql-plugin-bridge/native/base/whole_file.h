// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Files that are read and replaced as a whole. After false, errno has the reason.
#ifndef CARILLON_WHOLE_FILE_H
#define CARILLON_WHOLE_FILE_H

#include "text.h"

// Adds the file's bytes to `content`.
bool whole_file_read(const char *path, struct text *content);
// The file has its former or its new content after a crash. NULL removes it.
bool whole_file_replace(const char *directory, const char *name, const char *content);

#endif
