// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// A write set that has only an annotation. It is applied alone, so all nodes hear such announcements in one order. An applier that does
// not know the annotation's names commits an empty transaction.
#ifndef CARILLON_MYSQL_ANNOUNCEMENT_H
#define CARILLON_MYSQL_ANNOUNCEMENT_H

#include "annotation.h"

// Its seqno; undefined if no node hears it, as when this node is too far behind to pass certification.
int64_t announcement_send(const struct text *fields);
// False: the write set is none.
bool announcement_read(struct bytes events, struct text *fields);

#endif
