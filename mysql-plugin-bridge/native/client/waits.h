// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A client's thread waits for the appliers or the sidecar. It may hold locks meanwhile, and its statement can be killed.
#ifndef CARILLON_WAITS_H
#define CARILLON_WAITS_H

#include "client.h"

struct frame_out;

// Until the server has committed everything up to `seqno`.
enum wait_end await_appliers(struct provider *p, void *session, int64_t seqno, int64_t deadline);
// For an open DDL statement up to `seqno`, whose client may have its answer.
enum wait_end await_open_ddl(struct provider *p, void *session, int64_t seqno, int64_t deadline);
// Sends the frame. After WAIT_OVER `status` and `value` have the sidecar's answer.
enum wait_end await_sidecar(struct provider *p, void *session, struct frame_out *frame, int64_t deadline, wsrep_status_t *status,
                            int64_t *value);

#endif
