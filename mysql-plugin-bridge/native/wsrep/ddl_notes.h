// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What a restore must know about DDL, and what no write set tells. The sidecar has these notes ordered.
#ifndef CARILLON_DDL_NOTES_H
#define CARILLON_DDL_NOTES_H

#include <stdbool.h>
#include <stdint.h>

struct event;
struct provider;

// The calling thread's client has run the statement `seqno`. If that has failed, this waits until the error's number is ordered.
void ddl_note_failure(struct provider *p, int64_t seqno);
// The calling thread is an applier, and has run a statement. The server is about to hide the error, so it is kept for the next function.
void ddl_keep_applier_error(void);
// The error of the statement that the calling thread has just run, or 0. False: the server has not told it.
bool ddl_error_of_thread(bool is_applier, unsigned *error);
// The calling thread has applied that DDL. If it has done so in place of a client of this node, this sends the client's note of a failure.
void ddl_note_applier_failure(struct provider *p, const struct event *event);
// Takes "altered xDATABASE xSTATEMENT" from carillon alter, with hexadecimal texts. False: it is no such request, or was not ordered.
bool ddl_note_request(struct provider *p, const char *request);

#endif
