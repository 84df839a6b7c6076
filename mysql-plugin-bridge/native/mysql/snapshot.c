// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "snapshot.h"

#include "statement.h"

#include <stdio.h>
#include <stdlib.h>

static const char METHOD[] = "clone";

void snapshot_add_request(const struct snapshot_request *request, struct text *to) {
    text_add(to, METHOD, sizeof METHOD);
    text_format(to, "%s/%s/%s", request->address.text, request->greeting, request->password);
    text_add(to, "", 1);
}

bool snapshot_read_request(const void *bytes, size_t length, struct snapshot_request *request) {
    char address[HOST_BYTES];
    const char *text = bytes;
    return length > sizeof METHOD && memcmp(text, METHOD, sizeof METHOD) == 0 && text[length - 1] == 0 &&
           sscanf(text + sizeof METHOD, "%255[^/]/%32[0-9a-f]/%32[0-9A-Za-z.]", address, request->greeting, request->password) == 3 &&
           address_parse(address, &(struct address){0}, &request->address);
}

static void on_statement(void *context, const char *const *fields) { text_add(context, fields[0], strlen(fields[0]) + 1); }

// Runs the statements that `select` gives, on this server alone.
static bool run_each(struct sql *sql, const char *select) {
    struct text statements = {0};
    bool ok = sql_select(sql, on_statement, &statements, "%s", select) && !statements.failed && sql_run(sql, "SET sql_log_bin = 0");
    for (size_t at = 0; ok && at < statements.length; at += strlen(statements.at + at) + 1) {
        ok = sql_run(sql, "%s", statements.at + at);
    }
    text_free(&statements);
    return ok && sql_run(sql, "SET sql_log_bin = 1");
}

#define NAME(value) "'`', REPLACE(" value ", '`', '``'), '`'"

bool snapshot_tidy(struct sql *sql, int64_t began_ms, bool *is_complete) {
    *is_complete = false;
    if (began_ms) {
        char *found = sql_value(sql, "SELECT 1 FROM performance_schema.clone_status WHERE state = 'Completed' AND destination = "
                                     "'LOCAL INSTANCE' AND UNIX_TIMESTAMP(begin_time) * 1000 >= %lld", (long long)began_ms - 1);
        *is_complete = found && *found;
        free(found);
        if (sql->error) {
            return false;
        }
    }
    // An event runs on one node, and the copy of a donor's events would be the second.
    return run_each(sql, "SELECT CONCAT('DROP USER ', " NAME("user") ") FROM mysql.user WHERE user LIKE '" SNAPSHOT_ACCOUNT "%'") &&
           (!*is_complete ||
            run_each(sql, "SELECT CONCAT('ALTER DEFINER = ', " NAME("LEFT(definer, CHAR_LENGTH(definer) - LOCATE('@', REVERSE(definer)))")
                          ", '@', " NAME("SUBSTRING_INDEX(definer, '@', -1)") ", ' EVENT ', " NAME("event_schema") ", '.', "
                          NAME("event_name") ", ' DISABLE ON SLAVE') FROM information_schema.events WHERE status = 'ENABLED'"));
}

void snapshot_stop(void) {
    joiner_stop();
    donor_stop();
}
