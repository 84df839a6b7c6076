// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A MariaDB that takes no statements also refuses ROLLBACK, COMMIT and UNLOCK TABLES, and keeps the transaction and its locks. One server
// never does that, so clients go on as if these had ended. Their next BEGIN would commit half a transaction.
#ifndef CARILLON_GUARD_REFUSED_ENDS_H
#define CARILLON_GUARD_REFUSED_ENDS_H

// The session's running statement gets that error.
void refused_ends_note_error(void *session, int error);
// The client has its answer.
void refused_ends_finish(void *session);

#endif
