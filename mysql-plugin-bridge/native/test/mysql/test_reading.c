// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the plugin reads: events, statements, GTIDs, addresses and a joiner's request.
#include "samples.h"

#include "mysql/server/gtids.h"
#include "mysql/snapshot/snapshot.h"
#include "mysql/statements/names.h"
#include "sql/account_ddl.h"
#include "sql/table_ddl.h"
#include "sql/written_tables.h"

enum { ANSI_QUOTES = 1 << 2, NO_BACKSLASH_ESCAPES = 1 << 20 };

static int failures;

// Goes on after a failure, so that a run shows all rows of a table that do not hold.
static void expect(const char *input, const char *got, const char *wanted) {
    if (strcmp(got, wanted) != 0) {
        fprintf(stderr, "%s: gives \"%s\" instead of \"%s\"\n", input, got, wanted);
        failures++;
    }
}

static bool holds(struct bytes bytes, const char *text) { return bytes.length == strlen(text) && !memcmp(bytes.at, text, bytes.length); }

static void columns_of_all_types(void) {
    static const struct {
        const char *type;
        size_t length;
        const char *bytes;
    } wanted[] = {{"TINYINT", 1, "\1"}, {"SMALLINT", 2, "\2\0"}, {"MEDIUMINT", 3, "\3\0\0"}, {"INT", 4, "\4\0\0\0"}, {"BIGINT", 8, NULL},
                  {"FLOAT", 4, "\0\0\xC0\x3F"}, {"DOUBLE", 8, NULL}, {"DECIMAL(5,2)", 3, "\x80\1\x19"}, {"DECIMAL(30,10)", 14, NULL},
                  {"BIT(1)", 1, "\1"}, {"BIT(17)", 3, "\0\0\5"}, {"YEAR", 1, "e"}, {"DATE", 3, NULL}, {"TIME", 3, NULL},
                  {"TIME(3)", 5, NULL}, {"DATETIME", 5, NULL}, {"DATETIME(6)", 8, NULL}, {"TIMESTAMP", 4, NULL}, {"TIMESTAMP(1)", 5, NULL},
                  {"CHAR(3)", 2, "ch"}, {"CHAR(100)", 4, "wide"}, {"BINARY(4)", 1, "b"}, {"VARCHAR(10)", 5, "short"},
                  {"VARCHAR(100)", 4, "long"}, {"TINYBLOB", 4, "tiny"}, {"TEXT", 4, "text"}, {"MEDIUMBLOB", 6, "medium"},
                  {"LONGTEXT", 7, "longest"}, {"ENUM", 1, "\2"}, {"SET of nine", 2, "\1\1"}, {"JSON", 2, "\4\1"}, {"POINT", 25, NULL},
                  {"INT", 4, "end!"}};
    struct table_map map;
    struct column columns[COUNT(wanted)];
    struct value row[COUNT(wanted)];
    struct rows rows;
    CHECK(binlog_read_table_map(event_at(sample(SAMPLE_TYPES), 0), &map) && map.column_count == COUNT(wanted));
    CHECK(!strcmp(map.database, "d") && !strcmp(map.name, "types") && binlog_read_columns(&map, columns));
    CHECK(columns[5].kind == COLUMN_REAL && columns[21].kind == COLUMN_PADDED_STRING && columns[21].length == 4);
    CHECK(columns[20].length == 400 && columns[22].kind == COLUMN_STRING && columns[28].kind == COLUMN_PLAIN);
    CHECK(binlog_read_rows(event_at(sample(SAMPLE_TYPES), 1), &rows) && rows.table_id == map.id && rows.column_count == COUNT(wanted));
    CHECK(binlog_read_row(&rows, 0, columns, row));
    for (size_t i = 0; i < COUNT(wanted); i++) {
        const bool fits = row[i].state == VALUE_GIVEN && row[i].bytes.length == wanted[i].length &&
                          (!wanted[i].bytes || memcmp(row[i].bytes.at, wanted[i].bytes, wanted[i].length) == 0);
        expect(wanted[i].type, fits ? "its value" : "other bytes", "its value");
    }
    CHECK(binlog_read_row(&rows, 0, columns, row) && rows.images.length == 0 && holds(row[COUNT(row) - 1].bytes, "end!"));
    for (size_t i = 0; i + 1 < COUNT(row); i++) {
        CHECK(row[i].state == VALUE_NULL);
    }
    map.types = (const uint8_t[]){242}; // a VECTOR, with the size of its length
    map.metadata = (struct bytes){(const uint8_t[]){4}, 1};
    map.column_count = 1;
    CHECK(binlog_read_columns(&map, columns) && columns[0].kind == COLUMN_STRING && columns[0].length_bytes == 4);
    map.types = (const uint8_t[]){241}; // no server has it
    CHECK(!binlog_read_columns(&map, columns));
}

static void update_between_partitions(void) {
    struct rows rows;
    struct value value;
    const struct column column = {COLUMN_PLAIN, 0, 4};
    CHECK(binlog_read_rows(event_at(sample(SAMPLE_PARTITIONS), 1), &rows) && rows.column_count == 1);
    CHECK(binlog_read_row(&rows, 0, &column, &value) && *value.bytes.at == 1);
    CHECK(binlog_read_row(&rows, 1, &column, &value) && *value.bytes.at == 2 && rows.images.length == 0);
    CHECK(!binlog_read_row(&rows, 0, &column, &value));
}

static void sessions_of_statements(void) {
    struct query q;
    const struct bytes event = sample(SAMPLE_ALTER);
    CHECK(binlog_read_query(event, &q) && holds(q.text, "alter table \"t\" add made datetime(3) default now(3)"));
    CHECK(!strcmp(q.database, "d") && q.seconds == 1700000000 && q.microseconds == 250000 && q.sql_mode == ANSI_QUOTES);
    CHECK(q.auto_increment_increment == 3 && q.auto_increment_offset == 2 && q.locale == 4 && !*q.user);
    CHECK(q.client_charset == COLLATION_LATIN1 && q.server_collation == COLLATION_UTF8MB4 && q.utf8mb4_collation == COLLATION_UTF8MB4);
    CHECK(!strcmp(q.time_zone, "+02:00") && q.requires_primary_key == 1 && q.encrypts_tables == SETTING_ABSENT);
    for (size_t length = (size_t)(q.text.at - event.at); length-- > 0;) {
        struct bytes rest = {event.at, length};
        CHECK(!binlog_read_query(rest, &q) && !binlog_next(&rest, &(struct bytes){0}) && rest.length == length);
    }
    CHECK(binlog_read_query(sample(SAMPLE_GRANT), &q) && !strcmp(q.user, "root") && !strcmp(q.host, "localhost"));
    CHECK(q.auto_increment_increment == 1 && q.requires_primary_key == SETTING_ABSENT && !*q.time_zone);
}

static struct statement statement_of(const char *text, uint64_t mode) { return (struct statement){text, strlen(text), mode, 80033}; }

static void expect_truth(bool (*holds_for)(const struct statement *), bool wanted, const char *const *texts) {
    for (; *texts; texts++) {
        const struct statement statement = statement_of(*texts, 0);
        expect(*texts, holds_for(&statement) ? "true" : "false", wanted ? "true" : "false");
    }
}

#define TEXTS(...) ((const char *const[]){__VA_ARGS__, NULL})

static bool is_temporary(const struct statement *statement) { return statement_is_about(statement, "TEMPORARY "); }

static bool assigns_limit(const struct statement *statement) { return statement_assigns(statement, "limit"); }

static void kinds(void) {
    CHECK(kind_of_command(command_named("create_trigger")) == STATEMENT_TRIGGER && kind_of_command(0) == STATEMENT_LOCAL);
    CHECK(kind_of_command(command_named("of_a_later_server")) == STATEMENT_UNKNOWN && kind_of_command(-1) == STATEMENT_UNKNOWN);
    expect_truth(is_temporary, true, TEXTS("CREATE TEMPORARY TABLE t (a INT)", "# a\n-- b\n/* c */DROP\tTEMPORARY TABLES t",
                                           "/*!80033 CREATE*/ /*!TEMPORARY TABLE t (a INT)*/"));
    expect_truth(is_temporary, false, TEXTS("", "CREATE /*!80034 TEMPORARY */ TABLE t (a INT)", "CREATE TABLE temporary (a INT)",
                                            "TRUNCATE temporary", "/* DROP TEMPORARY TABLE t */ DO 1"));
    expect_truth(statement_schedules_event, true, TEXTS("CREATE EVENT e", "ALTER DEFINER = view@'%' EVENT e",
                                                        "/*!50106 CREATE*/ /*!50117 DEFINER=`a`@`b`*/ EVENT e"));
    expect_truth(statement_schedules_event, false, TEXTS("CREATE DEFINER = event@event VIEW v AS SELECT 1", "DROP EVENT e"));
    expect_truth(statement_is_maintenance, true, TEXTS("ANALYZE TABLE t", "OPTIMIZE TABLE t", "REPAIR TABLE t", "FLUSH PRIVILEGES",
                                                       "ALTER INSTANCE ROTATE INNODB MASTER KEY"));
    expect_truth(statement_is_maintenance, false, TEXTS("ALTER TABLE instance FORCE", "SELECT 'FLUSH'"));
    expect_truth(statement_changes_gtids, true, TEXTS("RESET MASTER", "RESET SLAVE, MASTER", "RESET BINARY LOGS AND GTIDS",
                                                      "SET GLOBAL `gtid_purged` := ''", "SET @@GLOBAL.GTID_PURGED=/*!80000 '+'*/ ''",
                                                      "SET @@gtid_purged = ''"));
    expect_truth(statement_changes_gtids, false, TEXTS("SET @a = @@gtid_purged", "RESET SLAVE", "SET @gtid_purged = @@gtid_purged"));
    expect_truth(assigns_limit, true, TEXTS("SET PERSIST limit = 1", "SET PERSIST_ONLY other = 1, GLOBAL limit = 1", "SET @@limit := 1"));
    expect_truth(assigns_limit, false, TEXTS("SET PERSIST_ONLY limit = 1", "SET @@persist_only.limit = 1", "UPDATE t SET limit = 1"));
}

static void expect_names(void (*add)(const struct statement *, const char *, struct text *), const char *text, const char *wanted) {
    const struct statement statement = statement_of(text, 0);
    struct text names = {0};
    struct text found = {0};
    add(&statement, "d", &names);
    text_add(&found, "", 0);
    for (const char *database = NULL, *table = NULL; names_next(&names, &database, &table);) {
        text_format(&found, "<%s.%s>", database, table);
    }
    expect(text, found.at, wanted);
    text_free(&names);
    text_free(&found);
}

static void other_objects(void) {
    expect_names(statement_add_trigger_table, "CREATE TRIGGER x AFTER INSERT ON t FOR EACH ROW DO 1", "<d.t>");
    expect_names(statement_add_trigger_table, "CREATE DEFINER=`on`@trigger TRIGGER IF NOT EXISTS o.on BEFORE DELETE ON t", "<o.t>");
    expect_names(statement_add_trigger_table, "CREATE TRIGGER `on` AFTER UPDATE ON `o`.`t` FOR EACH ROW SELECT 1 FROM a JOIN b ON c",
                 "<o.t>");
    expect_names(statement_add_database, "DROP DATABASE IF EXISTS `o`", "<o.>");
    expect_names(statement_add_database, "ALTER SCHEMA o READ ONLY = 1", "<o.>");
    expect_names(statement_add_database, "ALTER DATABASE READ ONLY 1", "<d.>");
    expect_names(statement_add_database, "ALTER DATABASE encryption READ ONLY 1", "<d.><encryption.>");
    expect_names(statement_add_objects, "CREATE OR REPLACE ALGORITHM=MERGE DEFINER=view@view SQL SECURITY INVOKER VIEW o.v (a, b)",
                 "<o.v>");
    expect_names(statement_add_objects, "DROP VIEW IF EXISTS v, o.w", "<d.v><o.w>");
    expect_names(statement_add_objects, "CREATE FUNCTION IF NOT EXISTS `f``g` (a INT, b INT)", "<d.f`g>");
    expect_names(statement_add_model, "CREATE TABLE o.like (LIKE mysql.general_log)", "<mysql.general_log>");
}

// It may name more tables than are `wanted`, but for those that begin with "not".
static void expect_tables(const char *text, unsigned collation, uint64_t mode, const char *wanted) {
    struct text converted = {0};
    struct text names = {0};
    struct text found = {0};
    const struct statement statement =
        names_readable((struct bytes){(const uint8_t *)text, strlen(text)}, server.charset(collation, 0), mode, &converted);
    names_of_ddl(STATEMENT_TABLE, &statement, "d", &names);
    text_add(&found, "", 0);
    for (const char *database = NULL, *table = NULL; names_next(&names, &database, &table);) {
        char name[80];
        snprintf(name, sizeof name, "<%s.%s>", database, table);
        if ((strstr(wanted, name) && !strstr(found.at, name)) || strncmp(table, "not", 3) == 0) {
            text_format(&found, "%s", name);
        }
    }
    expect(text, found.at, wanted);
    text_free(&converted);
    text_free(&names);
    text_free(&found);
}

static void tables(void) {
    static const char *const cases[][2] = {
        {"CREATE TABLE IF NOT EXISTS a (b INT, not1 INT REFERENCES o . p (id) ON DELETE CASCADE)", "<d.a><o.p>"},
        {"DROP TABLE IF EXISTS a, `o`.`b``c`,`x.y` /* , not1 */", "<d.a><o.b`c><d.x.y>"},
        {"RENAME TABLE a TO o.b, c TO tables", "<d.a><o.b><d.c><d.tables>"},
        {"ALTER TABLE a RENAME b", "<d.a><d.b>"},
        {"ALTER TABLE o.a RENAME AS b", "<o.a><d.b>"},
        {"ALTER TABLE a EXCHANGE PARTITION not1 WITH TABLE b", "<d.a><d.b>"},
        {"ALTER TABLE a COMMENT 'it''s \\' TO not1', RENAME TO b -- TO not2", "<d.a><d.b>"},
        {"ALTER TABLE a /*!99999 RENAME TO not1 */ /*!50100 RENAME TO b */", "<d.a><d.b>"},
        {"ALTER TABLE a ADD CHECK (x--1 > 0), RENAME TO b", "<d.a><d.b>"},
        {"ALTER TABLE o.a ADD FOREIGN KEY (p) REFERENCES parent (id)", "<o.a><o.parent>"}, // the child's database, not the session's
        {"DROP INDEX not1 ON o.`table`", "<o.table>"},
        {"TRUNCATE a$1", "<d.a$1>"},
        {"TRUNCATE TABLE o.update", "<o.update>"}};
    for (size_t i = 0; i < COUNT(cases); i++) {
        expect_tables(cases[i][0], COLLATION_UTF8MB4, 0, cases[i][1]);
    }
    expect_tables("ALTER TABLE a COMMENT '\\', RENAME TO b", COLLATION_UTF8MB4, NO_BACKSLASH_ESCAPES, "<d.a><d.b>");
    expect_tables("DROP TABLE \"a\\\", \"b\"\"\"", COLLATION_UTF8MB4, ANSI_QUOTES, "<d.a\\><d.b\">");
    expect_tables("DROP TABLE caf\351", COLLATION_LATIN1, 0, "<d.caf\303\251>");
    expect_tables("DROP TABLE O.Big", COLLATION_UTF8MB4, 0, "<O.Big>");
    folds_names = 1;
    expect_tables("DROP TABLE O.Big, B", COLLATION_UTF8MB4, 0, "<o.big><d.b>");
    folds_names = 0;
}

static void add_token(struct text *to, const char *label, struct token token) {
    if (token.kind != TOKEN_END) {
        text_format(to, "%s=%.*s ", label, (int)token.length, token.at);
    }
}

static void ddl_on_tables(void) {
    static const char *const cases[][2] = {
        {"CREATE TABLE t (engine INT, memory INT) COMMENT 'ENGINE=CSV'", "creates "},
        {"CREATE TABLE engine (a TEXT CHECK (a LIKE 'x')) SELECT engine csv FROM u", "creates expressions "},
        {"CREATE TABLE t (a INT KEY) ENGINE = InnoDB", "creates key engine=InnoDB "},
        {"CREATE TABLE IF NOT EXISTS t (a INT, KEY (a)) engine 'myisam'", "creates if engine='myisam' "},
        {"CREATE TABLE t (a INT) /*!50100 ENGINE=`Memory` */", "creates engine=`Memory` "},
        {"CREATE TABLE t LIKE u", "creates copies "},
        {"CREATE TABLE t (LIKE u)", "creates copies "},
        {"CREATE TABLE `t` (`a` int) START TRANSACTION\n/*!50100 PARTITION BY HASH (`a`) */", "creates opens "},
        {"CREATE TABLE t (a INT) DATA DIRECTORY '/d'", "creates directory "},
        {"CREATE TABLE t (a INT DEFAULT (ps_thread_id(1)), b INT DEFAULT (uuid()))", "creates "},
        {"CREATE TABLE t (a INT DEFAULT (1), b INT AS (ps_thread_id(1)))", "creates expressions generator=ps_thread_id "},
        {"ALTER TABLE t CHANGE engine csv INT", ""},
        {"ALTER TABLE t ADD a INT, ENGINE=ARCHIVE", "engine=ARCHIVE "},
        {"ALTER TABLE t ENGINE=MyISAM, ADD engine INT", "engine=MyISAM "},
        {"ALTER TABLE t DISCARD TABLESPACE", "files "},
        {"ALTER TABLE t IMPORT PARTITION p TABLESPACE", "files "},
        {"ALTER TABLE t ADD id INT AUTO_INCREMENT PRIMARY KEY", "key numbered=id "},
        {"ALTER TABLE modify ADD COLUMN (a DECIMAL(5, 2), `id` SERIAL), AUTO_INCREMENT 5", "key counter numbered=`id` "},
        {"ALTER TABLE t CHANGE a b INT AUTO_INCREMENT", "numbered=a "},
        {"ALTER TABLE t ADD a INT AFTER serial, ADD serial INT, ADD KEY serial (a), AUTO_INCREMENT = 5", "key counter "},
        {"ALTER TABLE t ADD a INT DEFAULT (1 + connection_id())", "default=connection_id "},
        {"ALTER TABLE t MODIFY a INT DEFAULT (rand()), ALTER b SET DEFAULT (uuid()), ADD c INT DEFAULT 1 REFERENCES user (id)", ""}};
    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct statement statement = statement_of(cases[i][0], 0);
        const struct table_ddl is = table_ddl_read(&statement);
        struct text found = {0};
        text_format(&found, "%s%s%s%s%s%s%s%s%s", is.creates ? "creates " : "", is.if_not_exists ? "if " : "", is.copies ? "copies " : "",
                    is.has_key ? "key " : "", is.has_expressions ? "expressions " : "", is.opens_transaction ? "opens " : "",
                    is.moves_files ? "files " : "", is.names_directory ? "directory " : "", is.sets_counter ? "counter " : "");
        add_token(&found, "engine", is.engine);
        add_token(&found, "numbered", is.numbered);
        add_token(&found, "default", is.varying_default);
        add_token(&found, "generator", is.varying_generator);
        expect(cases[i][0], found.at, cases[i][1]);
        text_free(&found);
    }
}

static void disabled_events(void) {
    static const char *const cases[][2] = {
        {"CREATE EVENT e ON SCHEDULE EVERY 1 DAY DO DO 1", "CREATE EVENT e ON SCHEDULE EVERY 1 DAY  DISABLE ON SLAVE DO DO 1"},
        {"CREATE EVENT do ON SCHEDULE AT @do COMMENT 'ENABLE'", "CREATE EVENT do ON SCHEDULE AT @do  DISABLE ON SLAVE COMMENT 'ENABLE'"},
        {"CREATE DEFINER=do@do EVENT d.enable/**/ENABLE DO", "CREATE DEFINER=do@do EVENT d.enable/**/ DISABLE ON SLAVE  DO"},
        {"ALTER EVENT e RENAME TO comment ENABLE", "ALTER EVENT e RENAME TO comment  DISABLE ON SLAVE "},
        {"CREATE EVENT e ON SCHEDULE AT NOW() DISABLE DO DO 1", NULL},
        {"ALTER EVENT e DO ALTER EVENT f ENABLE", NULL},
        {"ALTER EVENT e ON SCHEDULE EVERY 2 DAY", NULL}};
    for (size_t i = 0; i < COUNT(cases); i++) {
        struct text disabled = {0};
        const struct statement statement = statement_of(cases[i][0], 0);
        statement_add_disabled_event(&statement, &disabled);
        expect(cases[i][0], disabled.at, cases[i][1] ? cases[i][1] : cases[i][0]);
        text_free(&disabled);
    }
}

static void gtids(void) {
    CHECK(gtids_first_end("a:1-9,\n" HISTORY ":1-5:7-8,\nf:1", HISTORY) == 5 && gtids_first_end(HISTORY ":1:3-4", HISTORY) == 1);
    CHECK(gtids_first_end("a:1-9", HISTORY) == -1 && gtids_first_end("a:1-9", "") == -1 && gtids_first_end(HISTORY, HISTORY) == -1);
    struct text others = {0};
    gtids_add_others("a:1-9,\n" HISTORY ":1-5:7,\nf:1:3", HISTORY, &others);
    expect("other GTIDs", others.at, "a:1-9,f:1:3");
    text_free(&others);
    wsrep_uuid_t uuid;
    char text[UUID_TEXT_BYTES];
    CHECK(!uuid_from_text("00112233-4455", &uuid) && !uuid_from_text("00112233445566778899aabbccddeeff0011", &uuid));
    CHECK(uuid_from_text("00112233-4455-6677-8899-AABBCCDDEEFF", &uuid));
    uuid_to_text(&uuid, text);
    expect("a uuid", text, "00112233-4455-6677-8899-aabbccddeeff");
}

static void addresses(void) {
    static const char *const cases[][2] = {{"", "own:1"}, {"auto", "own:1"}, {"db", "db:1"}, {"db:65535", "db:65535"}, {"::1", "[::1]:1"},
                                           {"[::1]", "[::1]:1"}, {"[::1]:2", "[::1]:2"}, {"[::1", ""}, {"[::1]2", ""}, {"[]", ""},
                                           {":2", ""}, {"db:", ""}, {"db:0", ""}, {"db:65536", ""}, {"db:2x", ""}, {"db:-2", ""}};
    const struct address own = {.host = "own", .port = 1};
    struct address address;
    for (size_t i = 0; i < COUNT(cases); i++) {
        expect(cases[i][0], address_parse(cases[i][0], &own, &address) ? address.text : "", cases[i][1]);
    }
    char too_long[HOST_BYTES + 1] = {0};
    CHECK(!address_parse(memset(too_long, 'h', HOST_BYTES), &own, &address) && address_parse(too_long + 1, &own, &address));
}

static void requests(void) {
    struct snapshot_request sent = {.greeting = "0123456789abcdef0123456789abcdef", .password = "Aa.0456789abcdef0123456789abcdef"};
    struct snapshot_request read;
    struct text bytes = {0};
    CHECK(address_parse("[::1]:4444", &(struct address){0}, &sent.address));
    snapshot_add_request(&sent, &bytes);
    CHECK(snapshot_read_request(bytes.at, bytes.length, &read) && !strcmp(read.address.host, "::1") && read.address.port == 4444);
    CHECK(!strcmp(read.greeting, sent.greeting) && !strcmp(read.password, sent.password));
    for (size_t length = 0; length < bytes.length; length++) {
        CHECK(!snapshot_read_request(bytes.at, length, &read));
    }
    text_free(&bytes);
    static const char of_mariadb[] = "rsync\0db:4444/ab/cd";
    static const char with_quote[] = "clone\0db:4444/ab'/cd";
    CHECK(!snapshot_read_request(of_mariadb, sizeof of_mariadb, &read) && !snapshot_read_request(with_quote, sizeof with_quote, &read));
}

static struct statement statement_in(const char *text) { return (struct statement){text, strlen(text), 0, server.version}; }

static void written_tables(void) {
    static const char *const cases[][2] = {
        {"INSERT LOW_PRIORITY IGNORE INTO t SELECT * FROM u", "written"},
        {"REPLACE `d`.`t` VALUES (1)", "written"},
        {"INSERT u SELECT * FROM t", "read"},
        {"INSERT INTO other.t VALUES (1)", "read"},
        {"LOAD DATA INFILE 'TABLE u' REPLACE INTO TABLE t", "written"},
        {"UPDATE u SET a = (SELECT a FROM t)", "read"},
        {"UPDATE u, t SET a = 1", "written"},
        {"UPDATE u JOIN t ON t.a = u.a SET u.a = IF(t.a, 1, 2), d.u.b = 1 WHERE t.a", "read"},
        {"UPDATE u JOIN t AS x SET u.a = 1, x.a := 2", "written"},
        {"UPDATE (u, d.t x) SET `x`.a = 2", "written"},
        {"UPDATE u, t PARTITION (p) x SET x.a = 2", "written"},
        {"WITH c AS (SELECT 1 FROM u) UPDATE IGNORE t, c SET t.a = 1", "written"},
        {"DELETE QUICK FROM t AS x WHERE a", "written"},
        {"DELETE FROM u WHERE a IN (SELECT a FROM t JOIN v USING (a))", "read"},
        {"DELETE u FROM u JOIN t USING (a)", "read"},
        {"DELETE u, x.* FROM u JOIN t x USING (a)", "written"},
        {"DELETE FROM u USING u, t", "read"},
        {"DELETE FROM u, d.t USING u, t", "written"},
        {"CALL p()", "unknown"},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct statement statement = statement_in(cases[i][0]);
        struct text names = {0};
        const char *found = written_tables_add(&statement, "d", &names) ? "read" : "unknown";
        for (const char *database = NULL, *table = NULL; names_next(&names, &database, &table);) {
            found = strcmp(database, "d") == 0 && strcmp(table, "t") == 0 ? "written" : found;
        }
        expect(cases[i][0], found, cases[i][1]);
        text_free(&names);
    }
}

static void names_of_certificates(void) {
    static const char *const cases[][3] = {
        {"ALTER USER u REQUIRE CIPHER 'c' SUBJECT 's'", "ALTER USER 'u' REQUIRE SUBJECT 's' CIPHER 'c'", ""},
        {"ALTER USER u REQUIRE ISSUER \"'\\n\\%\\0cut\" AND SUBJECT 'a\\\\' ACCOUNT LOCK",
         "ALTER USER 'u' REQUIRE SUBJECT 'a\\' ISSUER ''\n\\%' ACCOUNT LOCK",
         "ALTER USER 'u' REQUIRE SUBJECT 'a\\\\' ISSUER '''\n\\\\%' ACCOUNT LOCK"},
        {"ALTER USER u REQUIRE ISSUER 'one'", "ALTER USER 'u' REQUIRE ISSUER 'another'", "not found"},
    };
    for (size_t i = 0; i < COUNT(cases); i++) {
        const struct statement sent = statement_in(cases[i][0]);
        const struct statement logged = statement_in(cases[i][1]);
        struct text text = {0};
        const bool is_found = account_ddl_add_with_escaped_names(&logged, &sent, &text);
        expect(cases[i][0], !is_found ? "not found" : text.length > 0 ? text.at : "", cases[i][2]);
        text_free(&text);
    }
}

int main(void) {
    fake_server_start();
    columns_of_all_types();
    update_between_partitions();
    sessions_of_statements();
    kinds();
    tables();
    other_objects();
    ddl_on_tables();
    disabled_events();
    written_tables();
    names_of_certificates();
    gtids();
    addresses();
    requests();
    static const char with_zero[] = "SET @a = 'gtid_purged \0 and more' = 1"; // a string may have any byte
    CHECK(!statement_changes_gtids(&(struct statement){with_zero, sizeof with_zero - 1, 0, server.version}));
    CHECK(failures == 0);
    puts("reading: ok");
    return 0;
}
