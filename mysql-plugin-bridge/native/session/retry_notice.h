// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Tells the sidecar which write set waits for another try, for status and health checks. Only one can wait: all before it are applied.
#ifndef CARILLON_RETRY_NOTICE_H
#define CARILLON_RETRY_NOTICE_H

#include <stdint.h>

struct provider;

// A negative seqno says that none waits.
void retry_notice_set(int64_t seqno, const char *reason);
// The thread that reports the server's health repeats this, so that a new sidecar hears it, too.
void retry_notice_send(struct provider *p);

#endif
