// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Decides who sets auto_increment_increment and auto_increment_offset. They stay as on one server, unless a member lacks the rules of
// generated_keys.h, as release 1.0.0 does. That member would lose rows, so each node then takes its own offset, as it does.
#ifndef CARILLON_KEY_STEP_H
#define CARILLON_KEY_STEP_H

#include "base/wsrep_abi.h"

// A view has the least proto_ver of its members.
enum { PROTOCOL_WITH_KEY_RULES = 7 };

struct provider;

// Call it before the sidecar hears of the server. It raises the provider's proto_ver if this server can follow the rules.
void key_step_start(struct provider *p);
// Call it with each primary view, before the server gets that.
void key_step_follow(const wsrep_view_info_t *view);
// Whether the members of the latest primary view need offsets of their own.
bool key_step_is_per_member(void);
// What the server is to be told of a view's proto_ver.
int key_step_protocol_for_server(const struct provider *p, int protocol);

#endif
