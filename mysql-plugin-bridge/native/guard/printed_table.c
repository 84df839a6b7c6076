// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "printed_table.h"

#include "server.h"
#include "sql/statement.h"
#include "sql/table_ddl.h"

// Events of the binary log have these numbers. ORACLE and the other names of products include the three NO_..._OPTIONS.
enum { MODE_NO_KEY_OPTIONS = 1 << 13, MODE_NO_TABLE_OPTIONS = 1 << 14, MODE_NO_FIELD_OPTIONS = 1 << 15, MODES_OF_OLD_MYSQL = 3 << 16 };
enum { MODE_ANSI = 1 << 18 };

static uint64_t sql_mode_of(void *session) { return *(const uint64_t *)mariadb.session_value(mariadb_variable("sql_mode"), session, NULL); }

bool printed_table_loses_option(void *session) {
    const uint64_t mode = sql_mode_of(session);
    const struct statement statement = mariadb_statement(session);
    return mode & MODES_OF_OLD_MYSQL || (mode & (MODE_ANSI | MODE_NO_TABLE_OPTIONS) && table_ddl_read(&statement).has_options) ||
           (mode & (MODE_ANSI | MODE_NO_KEY_OPTIONS | MODE_NO_FIELD_OPTIONS) &&
            (statement_has_pair(&statement, "USING ", "BTREE HASH ") || statement_has(&statement, "KEY_BLOCK_SIZE "))) ||
           (mode & MODE_NO_FIELD_OPTIONS &&
            (statement_has(&statement, "AUTO_INCREMENT SERIAL ") || statement_has_pair(&statement, "ON ", "UPDATE ")));
}

bool printed_table_loses_attribute_of(void *session, struct object_name source) {
    const struct statement statement = mariadb_statement(session);
    const struct table_ddl ddl = table_ddl_read(&statement);
    return sql_mode_of(session) & MODE_NO_FIELD_OPTIONS && ddl.creates && ddl.selects &&
           catalog_ask(source, "SELECT COUNT(*) FROM information_schema.columns WHERE table_schema = %d AND table_name = %n "
                               "AND extra LIKE '%%on update%%'") > 0;
}
