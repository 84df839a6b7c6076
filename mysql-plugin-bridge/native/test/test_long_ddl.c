// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Which DDL statements open, what passes them, and the record that a crash leaves. tests/schema_changes has all that needs a server.
#include "base/text.h"
#include "base/wsrep_abi.h"
#include "check.h"
#include "mariadb/ddl_record.h"
#include "mariadb/ddl_statement.h"
#include "order/passing.h"

#include <string.h>
#include <unistd.h>

enum { QUERY_HEAD = 13, SEQNO = 100 };

static const uint32_t WHOLE = WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END;

#define NAMES(text) ((struct bytes){(const uint8_t *)(text), sizeof(text) - 1})
#define ITEM NAMES("\4\0shop\11\0shop\0item")
#define SALE NAMES("\4\0shop\11\0shop\0sale")
#define MAKER NAMES("\12\0shop\0MAKER")

static struct bytes bytes_of(const struct text *text) { return (struct bytes){(const uint8_t *)text->at, text->length}; }

static void add_query(struct text *events, const char *query) {
    const char head[QUERY_HEAD + 1] = {0}; // no settings, and no database
    binlog_add_header(events, BINLOG_QUERY, sizeof head + strlen(query));
    text_add(events, head, sizeof head);
    text_add(events, query, strlen(query));
}

static void check_statement(const char *query, const char *obstacle) {
    struct text events = {0};
    add_query(&events, query);
    struct ddl_statement statement;
    ddl_statement_read(&statement, bytes_of(&events));
    if (obstacle ? !statement.obstacle || !strstr(statement.obstacle, obstacle) : statement.obstacle != NULL) {
        fprintf(stderr, "%s: %s\n", query, statement.obstacle ? statement.obstacle : "opens");
        abort();
    }
    text_free(&events);
}

static void only_known_statements_open(void) {
    check_statement("ALTER TABLE t ADD INDEX (a)", NULL);
    check_statement("/* app */ alter online ignore table `rename` add c int comment 'partition'", NULL);
    check_statement("/*!40000 ALTER TABLE t DISABLE KEYS */", NULL);
    check_statement("CREATE OR REPLACE UNIQUE INDEX i ON t (a)", NULL);
    check_statement("drop index i on t", NULL);
    check_statement("OPTIMIZE TABLE a, b", NULL);
    check_statement("SET STATEMENT lock_wait_timeout = 1 FOR ALTER TABLE t ENGINE='innodb'", NULL);
    check_statement("ALTER TABLE t RENAME COLUMN a TO b, RENAME INDEX i TO j", NULL);
    check_statement("ALTER TABLE t ADD c INT, RENAME u", "renames");
    check_statement("ALTER TABLE t /*!100500 RENAME TO u */", "renames");
    check_statement("ALTER TABLE t /*M! RENAME TO u */", "executable comment");
    check_statement("ALTER TABLE t EXCHANGE PARTITION p WITH TABLE u", "partitions");
    check_statement("ALTER TABLE t DISCARD TABLESPACE", "tablespace");
    check_statement("ALTER TABLE t ENGINE Aria", "engine");
    check_statement("ALTER TABLE t ADD c INT DEFAULT (NEXTVAL(s))", "sequence");
    check_statement("ALTER DATABASE d CHARACTER SET latin1", "kind");
    check_statement("CREATE OR REPLACE TABLE t (a INT)", "kind");
    check_statement("DROP TABLE t", "kind");
    check_statement("", "kind");
}

static void changed_table_is_told_from_its_parent(void) {
    static const char *const queries[] = {
        "ALTER TABLE child ADD FOREIGN KEY (parent) REFERENCES parent (id)", "alter table if exists `parent`.`child` force, drop parent",
        "CREATE INDEX parent ON parent.child (a, parent)", "OPTIMIZE TABLE shop.other, child",
        "SET STATEMENT unique_checks = ON FOR DROP INDEX IF EXISTS parent ON child"};
    for (size_t i = 0; i < sizeof queries / sizeof *queries; i++) {
        struct text events = {0};
        add_query(&events, queries[i]);
        struct ddl_statement statement;
        ddl_statement_read(&statement, bytes_of(&events));
        CHECK(ddl_statement_may_change(&statement, "child") && !ddl_statement_may_change(&statement, "parent"));
        text_free(&events);
    }
}

static void words_of_a_statement_have_no_value(void) {
    struct text events = {0};
    add_query(&events, "ALTER USER u IDENTIFIED BY 'secret'");
    struct ddl_statement statement;
    ddl_statement_read(&statement, bytes_of(&events));
    CHECK(strcmp(statement.words, "ALTER USER u IDENTIFIED BY") == 0);
    text_free(&events);
}

static void only_whole_transactions_of_rows_are_plain(void) {
    struct text events = {0};
    binlog_add_header(&events, BINLOG_TABLE_MAP, 0);
    binlog_add_header(&events, BINLOG_UPDATE_V1, 0);
    add_query(&events, "SAVEPOINT `a`");
    CHECK(passing_is_plain(WHOLE | WSREP_FLAG_PA_UNSAFE, SALE, bytes_of(&events)));
    CHECK(!passing_is_plain(WSREP_FLAG_TRX_START, SALE, bytes_of(&events)));
    CHECK(!passing_is_plain(WSREP_FLAG_TRX_END, SALE, bytes_of(&events)));
    CHECK(!passing_is_plain(WHOLE | WSREP_FLAG_ISOLATION, SALE, bytes_of(&events)));
    CHECK(!passing_is_plain(WHOLE, NAMES("\7\0mysql\0t"), bytes_of(&events)));
    CHECK(!passing_is_plain(WHOLE, (struct bytes){0}, bytes_of(&events))); // the sidecar has not given its names
    add_query(&events, "CREATE TABLE t (a INT)");
    CHECK(!passing_is_plain(WHOLE, SALE, bytes_of(&events)));
    text_free(&events);
}

static bool waits(struct passing *passing, enum ddl_wait purpose, int64_t seqno, struct bytes names) {
    struct ddl_waiter waiter = {.purpose = purpose, .seqno = seqno, .names = names, .is_plain = true, .changes_rows = true};
    const bool must_wait = passing_must_wait(passing, &waiter);
    passing_forget(passing, &waiter);
    return must_wait;
}

static void writers_of_its_tables_are_held_until_the_release(void) {
    struct passing passing;
    passing_init(&passing);
    passing_begin(&passing, SEQNO, ITEM, true, false);
    CHECK(waits(&passing, DDL_WAIT_TO_SEND, -1, ITEM) && !waits(&passing, DDL_WAIT_TO_SEND, -1, MAKER));
    struct table_set tied = {0};
    table_set_add_names(&tied, NAMES("\12\0shop\0maker"));
    passing_open(&passing, &tied);
    CHECK(waits(&passing, DDL_WAIT_TO_SEND, -1, MAKER) && !waits(&passing, DDL_WAIT_TO_SEND, -1, SALE));
    CHECK(waits(&passing, DDL_WAIT_TO_COMMIT, SEQNO + 1, MAKER) && !waits(&passing, DDL_WAIT_TO_COMMIT, SEQNO + 1, SALE));
    CHECK(passing_last_seen(&passing, ITEM, SEQNO + 5) == SEQNO - 1 && passing_last_seen(&passing, SALE, SEQNO + 5) == SEQNO + 5);
    CHECK(waits(&passing, DDL_WAIT_TO_READ, SEQNO, SALE) && !waits(&passing, DDL_WAIT_TO_READ, SEQNO - 1, SALE));
    passing_hear(&passing, (struct ddl_in_group){.held = SEQNO, .released = -1, .unanswered = SEQNO});
    CHECK(!waits(&passing, DDL_WAIT_TO_READ, SEQNO, SALE) && waits(&passing, DDL_WAIT_FOR_END, SEQNO, SALE));
    passing_end(&passing);
    CHECK(waits(&passing, DDL_WAIT_TO_SEND, -1, ITEM) && waits(&passing, DDL_WAIT_FOR_RELEASE, SEQNO, SALE));
    CHECK(!waits(&passing, DDL_WAIT_TO_COMMIT, SEQNO + 1, ITEM) && passing_last_seen(&passing, ITEM, SEQNO + 5) == SEQNO + 5);
    passing_hear(&passing, (struct ddl_in_group){.held = -1, .released = SEQNO, .unanswered = -1});
    CHECK(!waits(&passing, DDL_WAIT_TO_SEND, -1, ITEM) && !waits(&passing, DDL_WAIT_FOR_RELEASE, SEQNO, SALE));
    passing_destroy(&passing);
}

// Version 1 of the file, which every later release must read.
static const char RECORD_1[] = "CDDL\1\0\0\0"
                               "\7\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0"
                               "d\0\0\0\0\0\0\0"
                               "E\0\0\0"
                               "\3\0\0\0"
                               "\11\0\0\0\0\0\0\0"
                               "\1\0dquery"
                               "\x48\x48\x28\x95\xc9\xb8\x00\x22";

static void write_file(const char *path, const char *bytes, size_t length) {
    FILE *file = fopen(path, "w");
    CHECK(file && fwrite(bytes, 1, length, file) == length && fclose(file) == 0);
}

static void record_is_read_whole_or_not_at_all(void) {
    char directory[] = "/tmp/carillon-record-XXXXXX";
    CHECK(mkdtemp(directory));
    char path[sizeof directory + sizeof DDL_RECORD_FILE];
    snprintf(path, sizeof path, "%s/%s", directory, DDL_RECORD_FILE);
    struct ddl_record record;
    CHECK(ddl_record_read(directory, &record) == DDL_RECORD_NONE);
    const struct ddl_record written = {{{.data = {7}}, SEQNO}, WHOLE | WSREP_FLAG_ISOLATION, 9, NAMES("\1\0d"), NAMES("query"), NULL};
    CHECK(ddl_record_write(directory, &written));
    char bytes[sizeof RECORD_1];
    FILE *file = fopen(path, "r");
    CHECK(file && fread(bytes, 1, sizeof bytes, file) == sizeof bytes - 1 && fclose(file) == 0);
    CHECK(memcmp(bytes, RECORD_1, sizeof bytes - 1) == 0);
    CHECK(ddl_record_read(directory, &record) == DDL_RECORD_READ);
    CHECK(record.position.uuid.data[0] == 7 && record.position.seqno == SEQNO && record.flags == written.flags && record.tables_hash == 9);
    CHECK(record.names.length == 3 && record.data.length == 5 && memcmp(record.data.at, "query", 5) == 0);
    free(record.memory);
    for (size_t i = 0; i < sizeof bytes - 1; i++) {
        write_file(path, bytes, i);
        CHECK(ddl_record_read(directory, &record) == DDL_RECORD_UNREADABLE);
        bytes[i] ^= 1;
        write_file(path, bytes, sizeof bytes - 1);
        CHECK(ddl_record_read(directory, &record) == DDL_RECORD_UNREADABLE);
        bytes[i] ^= 1;
    }
    CHECK(ddl_record_remove(directory) && ddl_record_read(directory, &record) == DDL_RECORD_NONE && rmdir(directory) == 0);
}

int main(void) {
    only_known_statements_open();
    changed_table_is_told_from_its_parent();
    words_of_a_statement_have_no_value();
    only_whole_transactions_of_rows_are_plain();
    writers_of_its_tables_are_held_until_the_release();
    record_is_read_whole_or_not_at_all();
    return 0;
}
