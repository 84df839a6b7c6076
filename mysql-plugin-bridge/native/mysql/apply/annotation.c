// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "annotation.h"

#include "mysql/server/own_variables.h"
#include "sql/statement.h"

#include <stdlib.h>
#include <string.h>

// MariaDB's own annotations hold a client's statement, which cannot begin with a zero.
static const char MAGIC[] = "\0session";

// These also come with rows, or change with the default database, so an applier assigns them without a look at its own values.
static const char *const VARIABLES[] = {"time_zone", "sql_mode", "lc_time_names", "div_precision_increment", "default_week_format",
                                        "block_encryption_mode", "rbr_exec_mode", "collation_database"};
static const char PACKET_LIMIT[] = "max_allowed_packet";
// Every server has this variable, and only DDL brings it.
static const char SIGN_OF_WHOLE_SESSION[] = "group_concat_max_len";

void annotation_add(struct text *fields, const char *name, const char *value) { names_add(fields, name, value); }

void annotation_add_number(struct text *fields, const char *name, uint64_t value) {
    text_format(fields, "%s%c%llu%c", name, 0, (unsigned long long)value, 0);
}

void annotation_add_event(const struct text *fields, struct text *event) {
    binlog_add_header(event, BINLOG_ANNOTATION, sizeof MAGIC + fields->length);
    text_add(event, MAGIC, sizeof MAGIC);
    text_add(event, fields->at, fields->length);
    event->failed |= fields->failed;
}

bool annotation_read(struct bytes event, struct text *fields) {
    const size_t head = EVENT_HEADER + sizeof MAGIC;
    if (binlog_type(event) != BINLOG_ANNOTATION || event.length < head || memcmp(event.at + EVENT_HEADER, MAGIC, sizeof MAGIC) != 0) {
        return false;
    }
    text_clear(fields);
    text_add(fields, event.at + head, event.length - head);
    return true;
}

const char *annotation_value(const struct text *fields, const char *name) {
    for (const char *its_name = NULL, *value = NULL; names_next(fields, &its_name, &value);) {
        if (strcmp(its_name, name) == 0) {
            return value;
        }
    }
    return NULL;
}

// A text is written in hexadecimal digits, since the session may have any sql_mode and character set by now.
void annotation_add_literal(struct text *statement, const char *value) {
    if (*value && !value[strspn(value, "0123456789.")]) {
        text_format(statement, "%s", value);
        return;
    }
    text_hexadecimal(statement, value);
}

static void add_assignment(struct text *statement, const char *name, const char *value) {
    text_format(statement, "%s %s = ", statement->length ? "," : "SET", name);
    annotation_add_literal(statement, value);
}

static bool assign_all(const struct text *fields, struct sql *sql, const char *left_out) {
    struct text statement = {.failed = fields->failed};
    for (size_t i = 0; i < sizeof VARIABLES / sizeof *VARIABLES; i++) {
        const char *value = annotation_value(fields, VARIABLES[i]);
        if (value && strcmp(VARIABLES[i], left_out) != 0) {
            add_assignment(&statement, VARIABLES[i], value);
        }
    }
    const bool ok = (statement.length == 0 && !statement.failed) || sql_run_built(sql, &statement);
    text_free(&statement);
    return ok;
}

// The server shows NULL and an empty list alike, and a variable takes only one of the two.
static bool assign(struct sql *sql, const char *name, const char *value) {
    struct text statement = {0};
    add_assignment(&statement, name, value);
    const bool ok = sql_run_built(sql, &statement) || (!*value && sql->session && sql_run(sql, "SET %s = NULL", name));
    text_free(&statement);
    return ok;
}

static bool is_assigned_anyway(const char *name) {
    bool is = strcmp(name, PACKET_LIMIT) == 0;
    for (size_t i = 0; i < sizeof VARIABLES / sizeof *VARIABLES; i++) {
        is |= strcmp(name, VARIABLES[i]) == 0;
    }
    return is;
}

// Only names that this server has told get into a statement. A value that it does not take stays behind: a choice of another version, or a
// table of stopwords that has been dropped. If the DDL needs that value, the comparison of its outcome shows it.
static bool assign_differing(const struct text *fields, struct sql *sql) {
    if (sql->own_variables.length == 0) {
        struct text own = {0};
        if (!own_variables_read(sql, sql->id, &own)) {
            text_free(&own);
            return false;
        }
        sql->own_variables = own;
    }
    for (const char *name = NULL, *value = NULL; sql->session && names_next(fields, &name, &value);) {
        const char *own = annotation_value(&sql->own_variables, name);
        if (own && strcmp(own, value) != 0 && !is_assigned_anyway(name)) {
            names_add(&sql->changed_variables, name, own);
            if (!assign(sql, name, value)) {
                server_log(WSREP_LOG_INFO, "Another node's DDL runs here without its value of %s: %s", name, sql->message);
            }
        }
    }
    return sql->session != NULL;
}

// After a failure the session's values are read anew for the next DDL.
static bool restore_differing(struct sql *sql) {
    struct text changed = sql->changed_variables;
    sql->changed_variables = (struct text){0};
    bool are_restored = !changed.failed;
    for (const char *name = NULL, *own = NULL; sql->session && names_next(&changed, &name, &own);) {
        are_restored &= assign(sql, name, own);
    }
    if (!are_restored) {
        text_free(&sql->own_variables);
    }
    text_free(&changed);
    return sql->session != NULL;
}

bool annotation_imitate(const struct text *fields, struct sql *sql) {
    const bool ok = (!annotation_value(fields, SIGN_OF_WHOLE_SESSION) || assign_differing(fields, sql)) &&
                    (assign_all(fields, sql, "") || (sql->error == ER_UNKNOWN_TIME_ZONE && annotation_value(fields, "any_time_zone") &&
                                                     assign_all(fields, sql, "time_zone")));
    const char *packet_limit = annotation_value(fields, PACKET_LIMIT);
    if (packet_limit) {
        sql_limit_packets(sql, strtoull(packet_limit, NULL, 10));
    }
    return ok;
}

bool annotation_forget(struct sql *sql) {
    sql_limit_packets(sql, 0);
    struct text statement = {0};
    for (size_t i = 0; i < sizeof VARIABLES / sizeof *VARIABLES; i++) {
        if (strcmp(VARIABLES[i], "sql_mode") == 0) {
            text_format(&statement, ", sql_mode = %llu", sql_own_mode());
        } else {
            text_format(&statement, "%s %s = DEFAULT", i > 0 ? "," : "SET", VARIABLES[i]);
        }
    }
    const bool ok = sql_run_built(sql, &statement) && restore_differing(sql);
    text_free(&statement);
    return ok;
}
