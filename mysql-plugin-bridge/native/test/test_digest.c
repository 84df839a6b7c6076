// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The outcomes of DDL without a server: which objects and rows are read, and when two outcomes differ.
#include "check.h"
#include "digest/digest.h"
#include "sql/statement.h"

#include <string.h>

#define TABLE(parts, options) "CREATE TABLE `t` (\n  `id` int(11) NOT NULL,\n  " parts "PRIMARY KEY (`id`)\n) ENGINE=InnoDB" options
#define PLAIN TABLE("", "")
#define STORED TABLE("`n` int(11) GENERATED ALWAYS AS (`id` * 2) STORED,\n  ", "")

enum { ER_TABLE_EXISTS = 1050, ER_NO_SUCH_TABLE = 1146, ER_LOCK_WAIT_TIMEOUT = 1205, ER_CANNOT_USER = 1396 };

// A server whose table is `shown` after the statement. NULL: it has none.
struct node {
    const char *shown;
    const char *rows;
    unsigned error;
    bool is_locked;
    uint32_t version;
};

static char query_of_rows[400];
static struct text why;

static struct ddl_text ddl_of(const char *text) {
    return (struct ddl_text){{text, strlen(text), 0, VERSION_OF_MARIADB}, "d", "me", "here"};
}

static unsigned answer(void *session, const char *query, reader_row *row, void *context) {
    const struct node *node = session;
    const char *fields[READER_FIELDS];
    for (size_t i = 0; i < READER_FIELDS; i++) {
        fields[i] = "Dynamic";
    }
    if (!node->shown && strstr(query, "mysql.")) {
        return 0;
    }
    if (node->is_locked || !node->shown) {
        return node->is_locked ? ER_LOCK_WAIT_TIMEOUT : ER_NO_SUCH_TABLE;
    }
    if (strstr(query, "CRC32")) {
        snprintf(query_of_rows, sizeof query_of_rows, "%s", query);
        fields[0] = node->rows ? node->rows : "";
    }
    fields[1] = node->shown;
    row(context, fields);
    return 0;
}

// The table has been PLAIN before.
static struct text outcome_of(const char *statement, struct node node) {
    const struct server_reader reader = {.select = answer, .session = &node, .is_mariadb = true, .version = node.version};
    const struct ddl_text ddl = ddl_of(statement);
    struct text before = {0};
    struct text outcome = {0};
    text_format(&before, "%s", digest_needs_before(&ddl) ? PLAIN : "");
    *query_of_rows = 0;
    digest_add_outcome(&reader, &ddl, (struct ddl_result){node.error, false, &before}, &outcome);
    text_free(&before);
    return outcome;
}

static bool differs(const char *statement, struct node origin, struct node other) {
    struct text there = outcome_of(statement, origin);
    struct text here = outcome_of(statement, other);
    text_clear(&why);
    const bool is_different = ddl_outcome_differs(outcome_bytes(&there), outcome_bytes(&here), &why);
    text_free(&there);
    text_free(&here);
    return is_different;
}

static void objects(void) {
    static const struct {
        const char *statement;
        enum object_kind kind;
        const char *names;
    } cases[] = {{"RENAME TABLE a TO x.b, x.b TO c", OBJECT_TABLE, "d/a x/b d/c "},
                 {"CREATE DEFINER = event@user VIEW v AS SELECT 1", OBJECT_VIEW, "d/v "},
                 {"DROP VIEW IF EXISTS v, x.w", OBJECT_VIEW, "d/v x/w "},
                 {"ALTER EVENT e RENAME TO x.f DO RENAME TABLE a TO b", OBJECT_EVENT, "d/e x/f "},
                 {"CREATE PACKAGE BODY p AS END", OBJECT_ROUTINE, "d/p "},
                 {"CREATE USER a@10.0.0.1 IDENTIFIED BY 'secret', 'b'", OBJECT_ACCOUNT, "a/10.0.0.1 b/% "},
                 {"GRANT SELECT, INSERT ON d.* TO CURRENT_USER", OBJECT_ACCOUNT, "me/here "},
                 {"FLUSH TABLES t", OBJECT_NONE, ""}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        const struct ddl_text ddl = ddl_of(cases[i].statement);
        struct text names = {0};
        struct text listed = {0};
        CHECK(touched_objects(&ddl, &names) == cases[i].kind);
        for (const char *database = NULL, *name = NULL; names_next(&names, &database, &name);) {
            text_format(&listed, "%s/%s ", database, name);
        }
        CHECK(strcmp(listed.at ? listed.at : "", cases[i].names) == 0);
        text_free(&names);
        text_free(&listed);
    }
}

static void definitions(void) {
    const char *create = "CREATE TABLE t (id INT)";
    const struct node plain = {.shown = PLAIN};
    CHECK(differs(create, plain, (struct node){.shown = STORED}) && strstr(why.at, create) && strstr(why.at, "table d.t has another"));
    CHECK(differs(create, plain, (struct node){0}) && strstr(why.at, "table d.t is missing"));
    CHECK(!differs(create, plain, (struct node){.shown = TABLE("", " AUTO_INCREMENT=7")}));
    CHECK(!differs(create, (struct node){.shown = TABLE("KEY `a` (`id`),\n  KEY `b` (`id`),\n  ", "")},
                   (struct node){.shown = TABLE("KEY `b` (`id`),\n  KEY `a` (`id`),\n  ", "")}));
    CHECK(!differs(create, plain, (struct node){.shown = STORED, .version = 110800}));
    CHECK(!differs(create, plain, (struct node){.is_locked = true}));
}

static void rows(void) {
    const char *alter = "ALTER TABLE t ADD n INT";
    CHECK(differs(alter, (struct node){.shown = STORED, .rows = "1"}, (struct node){.shown = STORED, .rows = "2"}));
    CHECK(strstr(why.at, "table d.t has other rows") && !strstr(query_of_rows, "LIMIT"));
    const struct node constant = {.shown = TABLE("`n` int(11) DEFAULT 7,\n  ", "")};
    CHECK(!differs(alter, constant, constant) && strstr(query_of_rows, "ORDER BY `id` LIMIT 256"));
    const struct node indexed = {.shown = TABLE("KEY `a` (`id`),\n  ", "")};
    CHECK(!differs("ALTER TABLE t ADD KEY a (id)", indexed, indexed) && !*query_of_rows);
}

static void failures(void) {
    const struct node failed = {.shown = PLAIN, .error = ER_TABLE_EXISTS};
    CHECK(differs("CREATE TABLE t (id INT)", (struct node){.shown = PLAIN}, failed) && strstr(why.at, "failed here with error 1050"));
    CHECK(!differs("DROP TABLE t", (struct node){0}, (struct node){.error = ER_NO_SUCH_TABLE}));
    CHECK(differs("CREATE USER u IDENTIFIED BY 'secret'", (struct node){.shown = PLAIN}, failed) && !strstr(why.at, "secret"));
    const struct node without_account = {.error = ER_CANNOT_USER};
    CHECK(differs("ALTER USER CURRENT_USER ACCOUNT LOCK", (struct node){0}, without_account) && strstr(why.at, "error 1396"));
    CHECK(!differs("drop user u", (struct node){0}, without_account));
    struct text there = outcome_of("DROP TABLE t", failed);
    struct text same = outcome_of("DROP TABLE t", (struct node){.shown = PLAIN});
    struct text other = outcome_of("DROP TABLE t", (struct node){.shown = STORED});
    CHECK(ddl_outcome_has_no_effect(outcome_bytes(&there), outcome_bytes(&same)));
    CHECK(!ddl_outcome_has_no_effect(outcome_bytes(&there), outcome_bytes(&other)));
    for (size_t length = 1; length < there.length; length++) { // bytes that cannot be read stop no node
        CHECK(!ddl_outcome_differs((struct bytes){(const uint8_t *)there.at, length}, outcome_bytes(&other), &why));
    }
    text_free(&there);
    text_free(&same);
    text_free(&other);
}

int main(void) {
    objects();
    definitions();
    rows();
    failures();
    text_free(&why);
    puts("digest: ok");
    return 0;
}
