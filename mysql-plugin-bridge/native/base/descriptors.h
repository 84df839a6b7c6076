// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A child that keeps the server's descriptors keeps its clients' connections half open, and the room of deleted files.
#ifndef CARILLON_DESCRIPTORS_H
#define CARILLON_DESCRIPTORS_H

void descriptors_close_from(int first);
void descriptors_close_listed(int first); // where the kernel does not do it

#endif
