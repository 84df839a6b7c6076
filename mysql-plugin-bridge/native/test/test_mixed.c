// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What a provider does in a group of MySQL and MariaDB: which tables it writes to, and what it keeps from the others.
#include "base/provider.h"
#include "base/text.h"
#include "check.h"
#include "mariadb/mixed_mariadb.h"
#include "write_set/binlog.h"
#include "write_set/mixed.h"
#include "write_set/write_set.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

static struct mixed mixed;
static struct provider provider = {.mixed = &mixed};
static const char *answer_to_give;
static int questions;
static char client_error[MIXED_REASON_BYTES];

EXPORT void my_printf_error(unsigned error, const char *format, unsigned long flags, ...);
void my_printf_error(unsigned error, const char *format, unsigned long flags, ...) {
    CHECK(error == 1180);
    va_list arguments;
    va_start(arguments, flags);
    vsnprintf(client_error, sizeof client_error, format, arguments);
    va_end(arguments);
}

static bool ask(const char *query, struct text *answer) {
    CHECK(strstr(query, "table_schema = _utf8mb3 X'64' AND table_name = _utf8mb3 X'2740'"));
    questions++;
    text_format(answer, "%s", answer_to_give ? answer_to_give : "disk full");
    return answer_to_give != NULL;
}

// The reason why not, or an empty text.
static const char *refusal(uint64_t id, const char *answer, bool is_writer) {
    static char reason[MIXED_REASON_BYTES];
    answer_to_give = answer;
    provider.options.is_mixed_writer = is_writer;
    return mixed_may_write(&provider, &(struct table_map){.id = id, .database = "d", .name = "'@"}, ask, reason) ? "" : reason;
}

static void tables_are_looked_at_once(void) {
    CHECK(!*refusal(1, "", false) && !*refusal(1, "1no", false) && questions == 1);
    CHECK(strstr(refusal(1 + MIXED_TABLES_KEPT, "1column j is JSON", true), "d.'@ cannot be equal on MySQL and MariaDB, since column j"));
    CHECK(!*refusal(2, "2it has no primary key", true) && !*refusal(2, NULL, true) && questions == 3);
    CHECK(strstr(refusal(2, "2it has no primary key", false), "has one kind of writer, since it has no primary key. Write on a MySQL"));
    CHECK(strstr(refusal(3, NULL, true), "disk full") && !*refusal(3, "", true));
}

static void indexes_lose_their_numbers(void) {
    struct write_set ws = {0};
    const char *rows[] = {"\0a", "\1a", "\2a", "\7a"};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        CHECK(mixed_append_key(&ws, (wsrep_buf_t[]){{"d", 1}, {"t", 1}, {rows[i], 2}}, 3, WSREP_KEY_EXCLUSIVE));
    }
    CHECK(ws.key_count == 4 + MIXED_LANES);
    CHECK(mixed_append_lane(&ws, (wsrep_buf_t){"d", 1}, (wsrep_buf_t){"t", 1}, 200, WSREP_KEY_EXCLUSIVE));
    CHECK(ws.key_count == 4 + MIXED_LANES);
    ws_free(&ws);
}

static bool admits(enum binlog_type type, uint32_t flags) {
    struct text event = {0};
    struct write_set ws = {0};
    binlog_add_header(&event, type, 0);
    CHECK(ws_append_data(&ws, &(struct spill_place){0}, event.at, event.length));
    *client_error = 0;
    const bool does = mixed_admit(&provider, &ws, flags | WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END);
    ws_free(&ws);
    text_free(&event);
    return does;
}

static void only_rows_pass(void) {
    CHECK(admits(BINLOG_UPDATE_V1, 0) && admits(BINLOG_ANNOTATION, 0) && admits(BINLOG_QUERY, WSREP_FLAG_ROLLBACK) && !*client_error);
    CHECK(!admits(BINLOG_QUERY, 0) && strstr(client_error, "binlog_format=ROW"));
    CHECK(!admits(BINLOG_QUERY, WSREP_FLAG_ISOLATION) && strstr(client_error, "replicates rows only"));
}

int main(void) {
    tables_are_looked_at_once();
    indexes_lose_their_numbers();
    only_rows_pass();
    puts("mixed: ok");
    return 0;
}
