// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "full_disks.h"

#include "base/symbols.h"
#include "mariadb/query_event.h"
#include "session/room.h"
#include "sql/statement.h"
#include "write_set/write_set.h"

#include <stdio.h>

enum need { NEEDS_NOTHING, NEEDS_ROOM_FOR_DELETES, NEEDS_ROOM };

static _Thread_local char refusal[ROOM_NODES_BYTES + 256];
static _Thread_local bool has_refusal;

// OPTIMIZE TABLE is let through, because only that gives back the room of deleted rows.
static bool builds_table(const struct statement *statement) {
    const struct token object = statement_object(statement);
    if (statement_begins_with(statement, "CREATE ")) {
        return token_is(object, "TABLE INDEX UNIQUE FULLTEXT SPATIAL VECTOR ");
    }
    return statement_begins_with(statement, "ALTER ") && token_is(object, "TABLE ONLINE IGNORE ") &&
           !statement_has_pair(statement, "DROP TRUNCATE OPTIMIZE ", "PARTITION INDEX KEY ");
}

static enum need need_of(struct bytes events) {
    struct query_event found;
    if (query_event_read(events, &found) && builds_table(&found.body)) {
        return NEEDS_ROOM;
    }
    enum need need = NEEDS_NOTHING;
    for (struct bytes event; binlog_next(&events, &event);) {
        const enum binlog_type type = binlog_plain_type(event);
        if (type == BINLOG_DELETE || type == BINLOG_DELETE_V1) {
            need = NEEDS_ROOM_FOR_DELETES;
        } else if (binlog_is_rows(event) || binlog_is_any_rows_v1(event)) {
            return NEEDS_ROOM;
        }
    }
    return need;
}

static void describe(enum need need, int64_t length) {
    char nodes[ROOM_NODES_BYTES];
    room_nodes(nodes);
    if (need == NEEDS_ROOM && room_for_writes() == 0) {
        snprintf(refusal, sizeof refusal, "Writes are refused, because the disk is almost full on %s. Make room there, and try again. "
                 "DROP, TRUNCATE and DELETE still work", nodes);
    } else {
        snprintf(refusal, sizeof refusal, "The transaction of %lld KiB is refused, because the disk is too full for it on %s. Make room "
                 "there, or change fewer rows at once. DROP and TRUNCATE still work", (long long)(length + 1023) >> 10, nodes);
    }
}

bool full_disks_admit(const struct write_set *ws, uint32_t flags) {
    const int64_t length = (int64_t)ws_sections_length(ws);
    if (length < room_for_writes() || flags & WSREP_FLAG_ROLLBACK) {
        return true;
    }
    const enum need need = need_of((struct bytes){ws->data.at, ws->data.length});
    if (need == NEEDS_NOTHING || (need == NEEDS_ROOM_FOR_DELETES && length < room_for_deletes())) {
        return true;
    }
    describe(need, length);
    void (*raise_error)(unsigned error, const char *format, unsigned long flags, ...);
    if (!server_is_mariadb()) {
        has_refusal = true;
    } else if (flags & (WSREP_FLAG_TRX_END | WSREP_FLAG_ISOLATION) && symbol_bind(&raise_error, SYMBOL_MY_PRINTF_ERROR)) {
        raise_error(ERROR_DISKS_FULL, "%s", 0, refusal); // a fragment is sent in a session whose errors no client sees
    }
    return false;
}

const char *full_disks_take_refusal(void) {
    const bool has = has_refusal;
    has_refusal = false;
    return has ? refusal : NULL;
}
