// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the guard for MariaDB reads without a server: its option, and the text of statements.
#include "check.h"
#include "guard/local_tables.h"
#include "guard/lock_timeouts.h"
#include "sql/row_order.h"
#include "sql/statement.h"
#include "sql/table_ddl.h"
#include "sql/varying.h"

#include <stdlib.h>
#include <string.h>

static struct statement of_mariadb(const char *text) { return (struct statement){text, strlen(text), 0, VERSION_OF_MARIADB}; }

static void local_tables(void) {
    static const struct {
        const char *list;
        enum locality locality;
    } cases[] = {{"ALL", LOCALITY_BY_ENGINE},        {"none", LOCALITY_FORBIDDEN},       {"", LOCALITY_FORBIDDEN},
                 {"shop.cache", LOCALITY_NAMED},     {"shop.cach", LOCALITY_FORBIDDEN},  {"shop.caches", LOCALITY_FORBIDDEN},
                 {"Shop.cache", LOCALITY_FORBIDDEN}, {"`shop`.`cache`", LOCALITY_NAMED}, {"a.b , shop.* ,", LOCALITY_NAMED},
                 {"*.*c*e*", LOCALITY_NAMED},        {"*.*x*", LOCALITY_FORBIDDEN},      {", ,", LOCALITY_FORBIDDEN}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        CHECK(local_tables_match(cases[i].list, (struct object_name){"shop", "cache"}) == cases[i].locality);
    }
}

static void settings_before_a_statement(void) {
    static const char *const cases[][2] = {{"SET STATEMENT a = 'FOR' FOR DO 1", " DO 1"},
                                           {"SET STATEMENT a = (NEXT VALUE FOR s) FOR SET STATEMENT b = 1 FOR DO 1", " DO 1"},
                                           {"SET statement_timeout = 1", "SET statement_timeout = 1"},
                                           {"SET STATEMENT a = 1", ""}};
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        const struct statement body = statement_without_settings(of_mariadb(cases[i][0]));
        CHECK(body.length == strlen(cases[i][1]) && memcmp(body.text, cases[i][1], body.length) == 0);
    }
}

static bool travels_as(const char *text, const char *expected) {
    const struct statement statement = of_mariadb(text);
    struct text sent = {0};
    lock_timeouts_add_without(&statement, &sent);
    const bool is_equal = strcmp(sent.at, expected) == 0;
    text_free(&sent);
    return is_equal;
}

static void timeouts_for_locks(void) {
    static const char *const changed[][2] = {
        {"ALTER ONLINE TABLE IF EXISTS d . `t` NOWAIT ADD nowait INT", "ALTER ONLINE TABLE IF EXISTS d . `t`  ADD nowait INT"},
        {"alter table wait wait 5 force", "alter table wait  force"},
        {"ALTER TABLE t /*M!100300 WAIT +0.5*/ FORCE", "ALTER TABLE t /*M!100300 */ FORCE"},
        {"CREATE UNIQUE INDEX nowait ON nowait (nowait(3)) NOWAIT", "CREATE UNIQUE INDEX nowait ON nowait (nowait(3)) "},
        {"DROP INDEX IF EXISTS nowait ON t WAIT 1", "DROP INDEX IF EXISTS nowait ON t "},
        {"DROP TABLE tables, nowait NOWAIT RESTRICT", "DROP TABLE tables, nowait  RESTRICT"},
        {"TRUNCATE nowait NOWAIT", "TRUNCATE nowait "},
        {"OPTIMIZE TABLE a, b WAIT 2", "OPTIMIZE TABLE a, b "},
        {"RENAME TABLE a NOWAIT TO nowait, c WAIT 1 TO d", "RENAME TABLE a  TO nowait, c  TO d"},
        {"SET STATEMENT lock_wait_timeout=0 FOR DROP VIEW v",
         "SET STATEMENT lock_wait_timeout=0 , lock_wait_timeout=86400, innodb_lock_wait_timeout=50 FOR DROP VIEW v"}};
    static const char *const unchanged[] = {"ALTER TABLE t ADD nowait INT, DROP nowait, CHANGE wait nowait INT", "TRUNCATE TABLE nowait",
                                            "DROP TABLE IF EXISTS nowait, d.wait", "CREATE TABLE t (a INT, b nowait)",
                                            "SET STATEMENT sql_mode='' FOR ALTER TABLE t ADD lock_wait_timeout INT"};
    for (size_t i = 0; i < sizeof changed / sizeof changed[0]; i++) {
        CHECK(travels_as(changed[i][0], changed[i][1]));
    }
    for (size_t i = 0; i < sizeof unchanged / sizeof unchanged[0]; i++) {
        CHECK(travels_as(unchanged[i], unchanged[i]));
    }
}

static bool has_varying_default(const char *text) {
    const struct statement statement = of_mariadb(text);
    return table_ddl_read(&statement).varying_default.kind != TOKEN_END;
}

static void defaults(void) {
    CHECK(has_varying_default("ALTER TABLE t ADD a TEXT DEFAULT concat('a', sys_guid())"));
    CHECK(has_varying_default("ALTER TABLE t ADD IF NOT EXISTS (a INT, b INT DEFAULT s.nextval)"));
    CHECK(has_varying_default("ALTER TABLE t /*M!100500ADD a INT DEFAULT @a*/"));
    CHECK(!has_varying_default("ALTER TABLE t ADD a TEXT DEFAULT '@uuid()' COMMENT 'rand()' REFERENCES user (id)"));
    CHECK(!has_varying_default("ALTER TABLE t ADD a DATETIME DEFAULT now(), ALTER b SET DEFAULT uuid()"));
    CHECK(has_varying_default("ALTER TABLE t ADD a TEXT, ALTER COLUMN `A` SET DEFAULT (uuid())"));
    CHECK(has_varying_default("ALTER TABLE t MODIFY b DOUBLE DEFAULT (rand()), ADD (a INT, b DOUBLE)"));
    CHECK(has_varying_default("ALTER TABLE t ADD a TEXT DEFAULT (DEFAULT(b))"));
    CHECK(!has_varying_default("ALTER TABLE t ADD a TEXT DEFAULT (b), MODIFY COLUMN c TEXT DEFAULT uuid()"));
}

static void replacements(void) {
    const struct statement with_rows = of_mariadb("CREATE OR REPLACE TABLE t SELECT 1");
    const struct statement without = of_mariadb("CREATE OR REPLACE TABLE t (a INT)");
    const struct statement temporary = of_mariadb("CREATE OR REPLACE TEMPORARY TABLE t SELECT 1");
    CHECK(table_ddl_read(&with_rows).replaces && table_ddl_read(&with_rows).selects);
    CHECK(table_ddl_read(&without).replaces && !table_ddl_read(&without).selects);
    CHECK(!table_ddl_read(&temporary).replaces);
}

static void writes(void) {
    const struct statement constants = of_mariadb("INSERT INTO mysql.user (host, user) VALUES ('a@b', 'uuid()')");
    const struct statement varying = of_mariadb("INSERT INTO user (host) VALUES (uuid())");
    CHECK(varying_find(&constants).kind == TOKEN_END);
    CHECK(token_is(varying_find(&varying), "UUID "));
}

static bool names_order(const char *text) {
    const struct statement statement = of_mariadb(text);
    return statement_names_table(&statement, "shop", "shop", "order");
}

static void tables_named_by_a_keyword(void) {
    CHECK(names_order("SELECT * FROM `order`") && names_order("SELECT * FROM shop.order"));
    CHECK(!names_order("SELECT * FROM t ORDER BY 1"));
}

static struct row_order rows_of(const char *const *hashes) {
    struct row_order rows = {0};
    for (; *hashes; hashes++) {
        row_order_add(&rows, *hashes);
    }
    return rows;
}

// The origin has a row twice, and one that is gone since. Two rows have come since.
static void ranks_of_rows(void) {
    struct row_order origin = rows_of((const char *[]){"cccccccc00000000", "aaaaaaaa00000000", "dddddddd00000000", "cccccccc00000000", 0});
    struct row_order own =
        rows_of((const char *[]){"ffffffff00000000", "cccccccc00000000", "cccccccc00000000", "0000000100000000", "aaaaaaaa00000000", 0});
    struct text list = {0};
    row_order_write(&origin, &list);
    uint32_t *ranks = row_order_rank(&origin, list.at);
    CHECK(ranks && row_order_ascends(ranks, row_order_count(&origin)));
    free(ranks);
    ranks = row_order_rank(&own, list.at);
    CHECK(ranks && ranks[1] == 0 && ranks[4] == 1 && ranks[2] == 3 && ranks[3] > 3 && ranks[0] > ranks[3]);
    CHECK(!row_order_ascends(ranks, row_order_count(&own)));
    free(ranks);
    text_free(&list);
    row_order_free(&own);
    row_order_free(&origin);
}

int main(void) {
    ranks_of_rows();
    tables_named_by_a_keyword();
    local_tables();
    settings_before_a_statement();
    timeouts_for_locks();
    defaults();
    replacements();
    writes();
    puts("guard: ok");
    return 0;
}
