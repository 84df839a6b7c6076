// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What happens when the server's process ends, after all its files are closed.
#ifndef CARILLON_MYSQL_ENDING_H
#define CARILLON_MYSQL_ENDING_H

void ending_prepare(void);
// The program starts anew in the same process, as the clone plugin needs it where no supervisor does that.
void ending_restarts(void);

#endif
