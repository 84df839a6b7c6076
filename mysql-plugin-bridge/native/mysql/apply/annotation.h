// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What an applier must know of the origin's session beyond what the server's events tell. It travels in the write set, before the events
// that it concerns, as an event of the type that MariaDB has for annotations. Appliers that do not know it pass over it.
#ifndef CARILLON_MYSQL_ANNOTATION_H
#define CARILLON_MYSQL_ANNOTATION_H

#include "mysql/server/sql.h"
#include "write_set/binlog.h"

// Fields are a name, a zero, a value and a zero, one after the other.
void annotation_add(struct text *fields, const char *name, const char *value);
void annotation_add_number(struct text *fields, const char *name, uint64_t value);
void annotation_add_event(const struct text *fields, struct text *event);

// False: the event is no annotation of the plugin.
bool annotation_read(struct bytes event, struct text *fields);
// NULL: there is no such field.
const char *annotation_value(const struct text *fields, const char *name);
// Sets the session variables that the fields name.
bool annotation_imitate(const struct text *fields, struct sql *sql);
// Gives all of those variables the values of an applier's new session again.
bool annotation_forget(struct sql *sql);
// Adds a value of a field to a statement that assigns it.
void annotation_add_literal(struct text *statement, const char *value);

#endif
