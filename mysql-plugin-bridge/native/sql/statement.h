// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the text of a statement says of it. Where there is doubt, a table too many is named.
#ifndef CARILLON_STATEMENT_H
#define CARILLON_STATEMENT_H

#include "base/lexer.h"

// What follows MariaDB's SET STATEMENT ... FOR; the whole statement if it has none.
struct statement statement_without_settings(struct statement statement);
// `words` as for token_is.
bool statement_has(const struct statement *statement, const char *words);
bool statement_has_pair(const struct statement *statement, const char *first_words, const char *second_words);
bool statement_begins_with(const struct statement *statement, const char *words);
// Whether the statement creates, alters or drops that kind of thing, which its second word names: TEMPORARY, UNDO, FUNCTION.
bool statement_is_about(const struct statement *statement, const char *words);
// Whether it is a SET that changes this system variable now. PERSIST_ONLY does not.
bool statement_assigns(const struct statement *statement, const char *variable);
// Whether any of its names may be that table. `current` is the database of the names that have none; if it is empty, any database is.
bool statement_names_table(const struct statement *statement, const char *current, const char *database, const char *table);
// RESET MASTER, and SET GLOBAL gtid_purged.
bool statement_changes_gtids(const struct statement *statement);
// An applier has no session of the client to ask for the statement's kind, and needs these two.
bool statement_is_maintenance(const struct statement *statement);
bool statement_schedules_event(const struct statement *statement);
// The word by which DDL says what it is about, such as TABLE or PROCEDURE.
struct token statement_object(const struct statement *statement);
// Whether only a versioned comment parts two of its words, as in INSERT/*!INTO*/t.
bool statement_has_words_that_touch(const struct statement *statement);
// Whether the text that the server has logged has bytes beyond ASCII that the client has not sent.
bool statement_has_new_letters(const struct statement *logged, const struct statement *sent);
// Adds the definition of an event in the form that keeps the scheduler of this server from running it.
void statement_add_disabled_event(const struct statement *statement, struct text *to);

// The following add names: database, zero, table, zero. An empty table stands for the whole database. `database` is the session's.

// The name at which the lexer stands.
void statement_add_name(struct lexer lexer, const char *database, struct text *names);
// Of DDL on tables: each table whose rows it may concern. The first is the one that it creates or alters.
void statement_add_tables(const struct statement *statement, const char *database, struct text *names);
// The table that CREATE TABLE ... LIKE copies.
void statement_add_model(const struct statement *statement, const char *database, struct text *names);
// The table of CREATE TRIGGER, or of DDL on an index.
void statement_add_trigger_table(const struct statement *statement, const char *database, struct text *names);
// The database that it creates, alters or drops.
void statement_add_database(const struct statement *statement, const char *database, struct text *names);
// The views, the routine or the trigger that it creates, alters or drops, each in the place of a table.
void statement_add_objects(const struct statement *statement, const char *database, struct text *names);

void names_add(struct text *names, const char *database, const char *table);
// Goes through such names: the next ones behind `*database`, which is NULL at first. False at the end.
bool names_next(const struct text *names, const char **database, const char **table);

#endif
