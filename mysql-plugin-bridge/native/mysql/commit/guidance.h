// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Some rows events alone would make an applier fail, or store other values than the origin has. This adds what the applier needs.
#ifndef CARILLON_MYSQL_GUIDANCE_H
#define CARILLON_MYSQL_GUIDANCE_H

#include "evaluation.h"
#include "keys.h"

// Of one write set. It is all zero at first, but for `is_mixed`.
struct guidance {
    bool is_mixed;        // MariaDB's appliers take no annotation
    bool has_expressions; // a table has them whose map has come
    bool needs_time_zone; // one of those may store values that depend on it
    bool has_evaluation;  // these four are what the annotations have said so far
    bool has_required_time_zone;
    bool tolerates;
    struct evaluation evaluation;
    const struct table *computed; // the latest one whose changed words an annotation has named
    struct text cascaded; // names of the tables that cascades of the present statement may have changed
    struct text events;   // if not empty, they take the place of the latest rows event
};

// For each rows event, whose position in the transaction's cache is given. False: the transaction is refused, and the client has its error.
bool guidance_add_rows(struct guidance *guidance, const struct table *table, struct bytes event, struct reference_changes changes,
                       uint64_t position);
void guidance_free(struct guidance *guidance);

#endif
