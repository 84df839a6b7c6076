// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "annotation.h"

#include "sql/statement.h"

#include <stdlib.h>
#include <string.h>

// MariaDB's own annotations hold a client's statement, which cannot begin with a zero.
static const char MAGIC[] = "\0session";

static const char *const VARIABLES[] = {"time_zone", "sql_mode", "lc_time_names", "div_precision_increment", "default_week_format",
                                        "block_encryption_mode", "rbr_exec_mode", "old_alter_table", "group_concat_max_len",
                                        "innodb_ft_enable_stopword", "sql_quote_show_create", "sql_buffer_result", "collation_database"};
static const char STOPWORD_TABLE[] = "innodb_ft_user_stopword_table";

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
    if (*value && !value[strspn(value, "0123456789")]) {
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

bool annotation_imitate(const struct text *fields, struct sql *sql) {
    bool ok = assign_all(fields, sql, "") ||
              (sql->error == ER_UNKNOWN_TIME_ZONE && annotation_value(fields, "any_time_zone") && assign_all(fields, sql, "time_zone"));
    struct text statement = {0};
    const char *stopwords = annotation_value(fields, STOPWORD_TABLE);
    if (ok && stopwords && *stopwords) {
        add_assignment(&statement, STOPWORD_TABLE, stopwords);
        // The table may have been dropped since the client named it. Then the origin has done without it, too.
        ok = sql_run_built(sql, &statement) || sql->error == ER_WRONG_VALUE_FOR_VAR;
    }
    const char *packet_limit = annotation_value(fields, "max_allowed_packet");
    if (packet_limit) {
        sql_limit_packets(sql, strtoull(packet_limit, NULL, 10));
    }
    text_free(&statement);
    return ok;
}

bool annotation_forget(struct sql *sql) {
    sql_limit_packets(sql, 0);
    struct text statement = {0};
    text_format(&statement, "SET %s = DEFAULT", STOPWORD_TABLE);
    for (size_t i = 0; i < sizeof VARIABLES / sizeof *VARIABLES; i++) {
        if (strcmp(VARIABLES[i], "sql_mode") == 0) {
            text_format(&statement, ", sql_mode = %llu", sql_own_mode());
        } else {
            text_format(&statement, ", %s = DEFAULT", VARIABLES[i]);
        }
    }
    const bool ok = sql_run_built(sql, &statement);
    text_free(&statement);
    return ok;
}
