// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "samples.h"

#include <string.h>

static const char *const HEX[SAMPLES] = {
    // Map and rows of an INSERT into a table with a column of each type: test_reading.c lists types and values. The second row is NULL
    // but for its last column.
    [SAMPLE_TYPES] =
        "c8322f6b1301000000830000009005000000006a00000000000100016400057479706573002101020903080405f6f610100d0a131312121111fefefe0f0ffcfc"
        "fcfcfefef5ff0324040805021e0a01000102000300060001fe0cee90fe042800900101020304f701f8020404ffffffff01010200400209fcff00023f053f073f"
        "070101c8322f6b1e01000000e60000007606000000006a00000000000100020021ffffffffff00000000000102000300000400000005000000000000000000c0"
        "3f00000000000004408001198000000000000000031dcd650000010000056543a20f80108380108311d09967c641469967c641460c0a083a7b83723a7b837246"
        "02636804007769646501620573686f727404006c6f6e670474696e790400746578740600006d656469756d070000006c6f6e6765737402010102000000040119"
        "000000000000000101000000000000000000f03f0000000000000040656e6421ffffffff00656e6421",
    // BEGIN; INSERT INTO t VALUES (1, 'one'), (2, 'two'); SAVEPOINT s; UPDATE t SET v = 'uno' WHERE id = 1; DELETE FROM t WHERE id = 2;
    // COMMIT
    [SAMPLE_TRANSACTION] =
        "c8322f6b02010000004400000020070000080009000000000000000100001d000000000000012000a045000000000603737464042d002d00ff0012ff00640042"
        "4547494ec8322f6b1301000000300000005007000000006c0000000000010001640001740002030f025000020101000203fcff00c8322f6b1e01000000310000"
        "008107000000006c00000000000100020002ff0001000000036f6e6500020000000374776fc8322f6b02010000004c000000cd07000008000900000000000000"
        "0100001d000000000000012000a045000000000603737464042d002d00ff0012ff00640053415645504f494e5420607360c8322f6b130100000030000000fd07"
        "000000006c0000000000010001640001740002030f025000020101000203fcff00c8322f6b1f01000000320000002f08000000006c00000000000100020002ff"
        "ff0001000000036f6e65000100000003756e6fc8322f6b1301000000300000005f08000000006c0000000000010001640001740002030f025000020101000203"
        "fcff00c8322f6b2001000000280000008708000000006c00000000000100020002ff00020000000374776fc8322f6b10010000001b000000a208000000000c00"
        "000000000000",
    // Map and rows of UPDATE part SET id = 2, which moves row 1 to another partition
    [SAMPLE_PARTITIONS] =
        "c9322f6b13010000002b0000003f0b000000006d0000000000010001640004706172740001030000010100c9322f6b1f010000002f0000006e0b000000006d00"
        "0000000001000700010000010001ffff00010000000002000000",
    // CREATE TABLE copy (PRIMARY KEY (id)) SELECT id FROM t
    [SAMPLE_CREATE_SELECT] =
        "c9322f6b020100000044000000180c0000080009000000000000000100001d000000000000012000a045000000000603737464042d002d00ff0012ff00640042"
        "4547494ec9322f6b020100000094000000ac0c0000000009000000000000000100001f000000000000012000a045000000000603737464042d002d00ff0012ff"
        "0013006400435245415445205441424c452060636f70796020280a20206069646020696e74204e4f54204e554c4c2c0a20205052494d415259204b4559202860"
        "696460290a29205354415254205452414e53414354494f4ec9322f6b13010000002b000000d70c000000006e0000000000010001640004636f70790001030000"
        "010100c9322f6b1e0100000024000000fb0c000000006e00000000000100020001ff0001000000c9322f6b10010000001b000000160d00000000160000000000"
        "0000",
    // SET timestamp = 1700000000.25, sql_mode = 'ANSI_QUOTES', foreign_key_checks = 0, auto_increment_increment = 3,
    // auto_increment_offset = 2, lc_time_names = 'de_DE', time_zone = '+02:00', sql_require_primary_key = 1, NAMES latin1;
    // alter table "t" add made datetime(3) default now(3)
    [SAMPLE_ALTER] =
        "00f15365020100000095000000f40d0000000009000000d345db0501000040000000000004010400000000000000060373746403030002000408000800ff0005"
        "062b30323a30300704000c0164000d90d003111a0000000000000012ff0013016400616c746572207461626c652022742220616464206d616465206461746574"
        "696d652833292064656661756c74206e6f77283329",
    // GRANT SELECT ON d.* TO u, by root@localhost
    [SAMPLE_GRANT] =
        "c9322f6b0201000000820000008e0f000000000a0000000000000001000040000000000000012000a045000000000603737464042d002d00ff000b04726f6f74"
        "096c6f63616c686f73740c026d7973716c006400111f0000000000000012ff0064004752414e542053454c454354204f4e206064602e2a20544f202775274027"
        "2527",
};

// The columns are named a, b and c. Their types: i INT, d DOUBLE, v VARCHAR(20) with NO PAD, l the same in latin1, b BINARY(4),
// y VARBINARY(20), g and u the same as a stored and a virtual generated column. The rest is what the information schema answers.
static const struct definition {
    const char *name;
    const char *types;
    const char *unique;
    const char *parents;
    const char *children;
} SCHEMA[] = {
    {"t", "iv", "1|a||1", "", ""},
    {"named", "ivl", "1|a||1;1|b||0;1|c||0", "", ""},
    {"pair", "iii", "1|a||1;1|b||0;2|c||0", "", ""},
    {"prefixed", "iv", "1|a||1;1|b|2|0", "", ""},
    {"real", "d", "1|a||1", "", ""},
    {"heap", "ii", "", "", ""},
    {"nullable", "ii", "1|b||0", "", ""},
    {"computed", "ig", "1|a||1", "", ""},
    {"dated", "ig", "1|a||1", "", ""},
    {"virtual", "iu", "1|a||1;1|b||0", "", ""},
    {"functional", "ii", "1|a||1;1|||0", "", ""},
    {"parent", "ii", "1|a||1", "", "d|child|fk|RESTRICT|RESTRICT"},
    {"child", "ii", "1|a||1", "1|b|0|0|d|parent", ""},
    {"code", "b", "1|a||1", "", "d|coded|fk|RESTRICT|RESTRICT"},
    {"coded", "iy", "1|a||1", "1|b|0|0|d|code", ""},
    {"owner", "ii", "1|a||1", "", "d|item|fk|CASCADE|CASCADE"},
    {"item", "ii", "1|a||1", "1|b|0|0|d|owner", "d|detail|fk|RESTRICT|RESTRICT"},
    {"detail", "ii", "1|a||1", "1|b|0|0|d|item", ""},
};

struct bytes sample(enum sample which) {
    static uint8_t all[SAMPLES][512];
    const size_t length = strlen(HEX[which]) / 2;
    CHECK(length <= sizeof all[which]);
    for (size_t i = 0; i < length; i++) {
        all[which][i] = (uint8_t)strtoul((char[]){HEX[which][2 * i], HEX[which][2 * i + 1], 0}, NULL, 16);
    }
    return (struct bytes){all[which], length};
}

struct bytes event_at(struct bytes events, size_t number) {
    struct bytes event;
    for (size_t i = 0; i <= number; i++) {
        CHECK(binlog_next(&events, &event));
    }
    return event;
}

static void script_view(const char *view, const char *table, const char *rest, const char *rows) {
    char pattern[160];
    snprintf(pattern, sizeof pattern, "SELECT *FROM information_schema.%s *'d'*'%s'%s", view, table, rest);
    script_rows(pattern, rows);
}

void schema_script(void) {
    static char columns[COUNT(SCHEMA)][160];
    for (size_t i = 0; i < COUNT(SCHEMA); i++) {
        const struct definition *table = &SCHEMA[i];
        char *at = columns[i];
        for (const char *type = table->types; *type; type++) {
            at += sprintf(at, "%c|%s|%s;", (char)('a' + (type - table->types)), type == table->types ? "NO" : "YES",
                          *type == 'v' ? "255|utf8mb4|NO PAD|4" : *type == 'l' ? "8|latin1|PAD SPACE|1"
                          : *type == 'g' ? "||||STORED GENERATED" : *type == 'u' ? "||||VIRTUAL GENERATED" : "");
        }
        script_view("columns", table->name, "*", columns[i]);
        script_view("columns", table->name, "*ordinal_position, 1",
                    strcmp(table->name, "dated") == 0 ? "a|int|||PRI;b|int|STORED GENERATED|hour(from_unixtime(`a`))"
                    : strpbrk(table->types, "gu")     ? "a|int|||PRI;b|int|STORED GENERATED|`a`" : "");
        script_view("statistics", table->name, "*", table->unique);
        script_view("statistics", table->name, "*ORDER BY column_name", strcmp(table->name, "functional") == 0 ? "|`a` + 1" : "");
        script_view("referential_constraints", table->name, "*", table->children);
        script_view("key_column_usage", table->name, "*", table->parents);
        script_view("key_column_usage", table->name, "*'fk'*", "1|a");
    }
}

static const struct definition *definition_of(const char *name) {
    size_t i = 0;
    while (strcmp(SCHEMA[i].name, name) != 0) {
        CHECK(++i < COUNT(SCHEMA));
    }
    return &SCHEMA[i];
}

static void add_number(struct text *to, uint64_t number, size_t length) { text_add(to, &number, length); }

static void add_event(struct text *to, enum binlog_type type, struct text *body) {
    binlog_add_header(to, type, body->length);
    text_add(to, body->at, body->length);
    text_free(body);
}

void add_map(struct text *to, const char *table) {
    const struct definition *definition = definition_of(table);
    struct text body = {0};
    struct text metadata = {0};
    add_number(&body, (uint64_t)(definition - SCHEMA + 1), 8);
    text_format(&body, "\1d%c%c%s%c%c", 0, (int)strlen(table), table, 0, (int)strlen(definition->types));
    for (const char *type = definition->types; *type; type++) {
        add_number(&body, *type == 'i' ? 3 : *type == 'd' ? 5 : *type == 'b' ? 254 : 15, 1);
        add_number(&metadata, *type == 'd' ? 8 : *type == 'b' ? 0x04FE : 80, *type == 'i' ? 0 : *type == 'd' ? 1 : 2);
    }
    add_number(&body, metadata.length, 1);
    text_add(&body, metadata.at, metadata.length);
    add_number(&body, 0xFE, 1); // which may be NULL
    text_free(&metadata);
    add_event(to, BINLOG_TABLE_MAP, &body);
}

// Gives the bits of the columns that it has.
static uint8_t add_image(struct text *to, const char *types, const char *row) {
    const size_t nulls = to->length;
    uint8_t present = 0;
    add_number(to, 0, 1);
    for (size_t i = 0, count = 0; types[i]; i++, row += strcspn(row, "|") + 1) {
        const size_t length = strcspn(row, "|");
        if (length == 1 && *row == '-') {
            continue;
        }
        if (strncmp(row, "NULL", 4) == 0) {
            to->at[nulls] = (char)(to->at[nulls] | 1 << count);
        } else if (types[i] == 'i') {
            add_number(to, strtoul(row, NULL, 10), 4);
        } else if (types[i] == 'd') {
            text_add(to, &(double){strtod(row, NULL)}, sizeof(double));
        } else {
            add_number(to, length, 1);
            for (size_t j = 0; j < length; j++) {
                text_add(to, row[j] == '_' ? "" : row + j, 1);
            }
        }
        present |= 1 << i;
        count++;
    }
    return present;
}

void add_rows(struct text *to, const char *table, enum binlog_type type, const char *row, const char *after, bool ends) {
    const struct definition *definition = definition_of(table);
    struct text images = {0};
    struct text body = {0};
    add_number(&body, (uint64_t)(definition - SCHEMA + 1), 6);
    add_number(&body, ends ? ROWS_END_STATEMENT : 0, 2);
    add_number(&body, 2, 2);
    add_number(&body, strlen(definition->types), 1);
    add_number(&body, add_image(&images, definition->types, row), 1);
    if (after) {
        add_number(&body, add_image(&images, definition->types, after), 1);
    }
    text_add(&body, images.at, images.length);
    text_free(&images);
    add_event(to, type, &body);
}

void add_change(struct text *to, const char *change) {
    char table[32];
    char row[64];
    char after[64];
    const int fields = sscanf(change, "%*[-+=]%31s %63[^>]>%63[^>]", table, row, after);
    if (fields >= 2) {
        add_map(to, table);
        add_rows(to, table, fields == 3 ? BINLOG_UPDATE : *change == '+' ? BINLOG_INSERT : BINLOG_DELETE, row, fields == 3 ? after : NULL,
                 true);
        return;
    }
    struct text body = {0};
    text_add(&body, (const char[15]){[8] = 1, [13] = 'd'}, 15); // no settings, and the database
    text_format(&body, "%s", change);
    add_event(to, BINLOG_QUERY, &body);
}

void add_turn(struct text *to, bool begins, uint64_t number, const char *table) {
    struct text body = {0};
    text_format(&body, "turn%c", begins ? 1 : 0);
    add_number(&body, number, 8);
    if (begins) {
        text_format(&body, "d%c%s%c", 0, table, 0);
    }
    add_event(to, BINLOG_IGNORABLE, &body);
}
