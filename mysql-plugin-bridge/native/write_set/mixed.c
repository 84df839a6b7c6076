// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "mixed.h"

#include "base/provider.h"
#include "base/text.h"
#include "binlog.h"
#include "write_set.h"

#include <stdio.h>

// As the query below begins its answers.
enum likeness { TABLE_UNKNOWN, TABLE_NEVER_EQUAL, TABLE_OF_ONE_WRITER, TABLE_OF_BOTH, LIKENESS_COUNT };

// @ and # stand for the condition that names the table. carillon-copy asks the same of whole databases.
static const char LIKENESS[] =
    "SELECT CAST(CONCAT('1column ', column_name, ' is ', UPPER(column_type)) AS BINARY) FROM information_schema.columns WHERE @ AND "
    "(data_type IN ('json', 'uuid', 'inet4', 'inet6', 'vector') OR column_type LIKE '%*/') "
    "UNION ALL SELECT CAST(IF(collation_name REGEXP '_0900_|uca1400|nopad|_w2$|^gb18030', "
    "CONCAT('1unique column ', column_name, ' has the collation ', collation_name), "
    "CONCAT('2unique column ', column_name, ' is ', UPPER(data_type))) AS BINARY) FROM information_schema.columns WHERE @ AND "
    "data_type REGEXP 'char$|text$|float|double' AND "
    "column_name IN (SELECT column_name FROM information_schema.statistics WHERE @ AND non_unique = 0) "
    "UNION ALL SELECT CAST(IF(column_name IS NULL OR index_type = 'HASH', "
    "CONCAT('1unique index ', index_name, ' has an expression or a hash'), CONCAT('2unique index ', index_name, ' has a prefix')) "
    "AS BINARY) FROM information_schema.statistics WHERE @ AND non_unique = 0 AND "
    "(column_name IS NULL OR index_type = 'HASH' OR sub_part IS NOT NULL) "
    "UNION ALL SELECT CAST(CONCAT('1it is ', table_type, ' in ', engine) AS BINARY) FROM information_schema.tables WHERE @ AND "
    "(table_type <> 'BASE TABLE' OR engine <> 'InnoDB') "
    "UNION ALL SELECT CAST('2it has no primary key' AS BINARY) FROM information_schema.statistics WHERE @ AND index_name = 'PRIMARY' "
    "HAVING COUNT(*) = 0 "
    "/*M! UNION ALL SELECT CAST(CONCAT('1column ', constraint_name, ' is JSON') AS BINARY) FROM information_schema.check_constraints "
    "WHERE # AND check_clause LIKE 'json_valid(%' */ ORDER BY 1 LIMIT 1";

void mixed_set(struct provider *p, bool is_on) {
    if (atomic_exchange(&p->mixed->is_on, is_on) != is_on) {
        provider_log(p, WSREP_LOG_INFO, is_on ? "The group has both MySQL and MariaDB: it replicates rows, and no definitions"
                                              : "The group has one kind of server");
    }
}

bool mixed_append_lane(struct write_set *ws, wsrep_buf_t database, wsrep_buf_t table, uint8_t lane, wsrep_key_type_t type) {
    const uint8_t row[] = {KEY_OF_LANE, lane % MIXED_LANES};
    return ws_append_key(ws, (wsrep_buf_t[]){database, table, {row, sizeof row}}, 3, type);
}

// In hexadecimal digits, which no setting of a session reads otherwise.
static void add_name(struct text *query, const char *column, const char *name) {
    text_format(query, "%s = _utf8mb3 X'", column);
    for (const char *at = name; *at; at++) {
        text_format(query, "%02x", (unsigned char)*at);
    }
    text_format(query, "'");
}

// `answer` then has the reason behind a digit, or why nothing is known.
static enum likeness look_up(const struct table_map *map, mixed_ask *ask, struct text *answer) {
    struct text query = {0};
    for (const char *at = LIKENESS; *at; at++) {
        if (*at == '@' || *at == '#') {
            add_name(&query, *at == '@' ? "table_schema" : "constraint_schema", map->database);
            add_name(&query, " AND table_name", map->name);
        } else {
            text_add(&query, at, 1);
        }
    }
    text_add(answer, "", 0);
    const bool is_known = !query.failed && ask(query.at, answer) && !answer->failed;
    text_free(&query);
    return !is_known ? TABLE_UNKNOWN : !answer->length ? TABLE_OF_BOTH : *answer->at == '2' ? TABLE_OF_ONE_WRITER : TABLE_NEVER_EQUAL;
}

static bool allows(const struct provider *p, enum likeness likeness) {
    return likeness == TABLE_OF_BOTH || (likeness == TABLE_OF_ONE_WRITER && p->options.is_mixed_writer);
}

bool mixed_may_write(struct provider *p, const struct table_map *map, mixed_ask *ask, char reason[MIXED_REASON_BYTES]) {
    _Atomic uint64_t *place = &p->mixed->tables[map->id % MIXED_TABLES_KEPT];
    const uint64_t kept = *place;
    if (kept / LIKENESS_COUNT == map->id && allows(p, kept % LIKENESS_COUNT)) {
        return true;
    }
    struct text answer = {0};
    const enum likeness likeness = look_up(map, ask, &answer);
    *place = map->id * LIKENESS_COUNT + likeness;
    const bool may = allows(p, likeness);
    if (likeness == TABLE_UNKNOWN) {
        snprintf(reason, MIXED_REASON_BYTES, "Cannot tell whether MySQL and MariaDB can both have %.64s.%.64s: %.200s", map->database,
                 map->name, answer.length && !answer.failed ? answer.at : "memory ran out");
    } else if (likeness == TABLE_NEVER_EQUAL) {
        snprintf(reason, MIXED_REASON_BYTES, "%.64s.%.64s cannot be equal on MySQL and MariaDB, since %.120s. Nobody writes to it while "
                 "the group has both", map->database, map->name, answer.at + 1);
    } else if (!may) {
        snprintf(reason, MIXED_REASON_BYTES, "%.64s.%.64s has one kind of writer, since %.120s. Write on a %s node, or set "
                 "carillon.mixed_writer=yes on this one", map->database, map->name, answer.at + 1, has_plugin() ? "MariaDB" : "MySQL");
    }
    text_free(&answer);
    return may;
}
