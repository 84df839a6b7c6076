// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the server is told when its sidecar has been gone for longer than carillon.sidecar_grace.
#ifndef CARILLON_GRACE_H
#define CARILLON_GRACE_H

struct provider;

// While it is down: after the time that calls are held, the server is told that the primary is lost.
void session_report_lost(struct provider *p);

#endif
