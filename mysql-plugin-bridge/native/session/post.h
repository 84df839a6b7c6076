// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Frames of threads that must not wait for the socket.
#ifndef CARILLON_POST_H
#define CARILLON_POST_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct frame_out;
struct provider;

// Sends now if the socket takes it, else as soon as it does, also on the next connection. Never blocks. The frame is a short one. False:
// there is no connection, or too much waits.
bool session_post(struct provider *p, const uint8_t *frame, size_t length);
bool session_post_frame(struct provider *p, struct frame_out *frame);
void session_flush_posts(struct provider *p);
void session_drop_posts(struct provider *p);

#endif
