// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Which snapshot this server awaits or gives. A sidecar that takes the place of another one goes on with it.
#ifndef CARILLON_TRANSFERS_H
#define CARILLON_TRANSFERS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct frame_out;
struct provider;

// The server is to be asked for its request. False: it was asked by an earlier sidecar, and this one has the answer or gets it.
bool sst_ask(struct provider *p);
bool sst_is_asked(struct provider *p);
// The server's request as a frame. False: it has not answered yet.
bool sst_make_request(struct provider *p, struct frame_out *out);
void sst_donation_asked(struct provider *p, const void *request, size_t length);
// A donation can end between HELLO, which says that it runs, and a WELCOME that comes too late for the call. Tells that sidecar of the
// end, if it is connected by now. Otherwise the node would stay a donor forever.
void sst_post_unheard_end(struct provider *p);
// Its sidecar answered the server's call of `type`.
void sst_answered(struct provider *p, uint16_t type, int32_t status);

#endif
