// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "new_engine.h"

#include "base/protections.h"
#include "base/provider.h"
#include "local_tables.h"
#include "mariadb/server_classes.h"
#include "server.h"
#include "sql/editing.h"
#include "sql/statement.h"
#include "sql/table_ddl.h"
#include "table_facts.h"
#include "target.h"

#include <stdio.h>
#include <string.h>

enum { ER_WARN_USING_OTHER_HANDLER = 1266, MESSAGE_BYTES = 512 };

typedef bool executor(void *command, void *session);

// The server's classes for a parsed CREATE TABLE and ALTER TABLE. All ways to run a statement lead to their method `execute`.
static struct command_class {
    executor *execute;
    ptrdiff_t engine_offset; // of the engine's name, which has no text if the statement names none
} creation, alteration;

static struct provider *_Atomic served;

static struct token word(const char *text) { return (struct token){TOKEN_WORD, text, strlen(text)}; }

static int number_of(struct token engine) {
    const struct token bare = token_unquoted(engine);
    return token_is(bare, "MyISAM ")        ? ENGINE_MYISAM
           : token_is(bare, "Aria Maria ")  ? ENGINE_ARIA
           : token_is(bare, "MEMORY HEAP ") ? ENGINE_MEMORY
                                            : ENGINE_NONE;
}

static bool keeps_rows_local(int engine) {
    return (engine == ENGINE_MYISAM || engine == ENGINE_ARIA || engine == ENGINE_MEMORY) && !local_tables_mode_replicates(engine);
}

// False: the statement names no table, or one of the server's own.
static bool read_target(void *session, const struct statement *statement, struct target *target) {
    return target_read(session, statement, target) && !token_is(word(target->database), "mysql sys performance_schema ");
}

static bool is_judged(const struct provider *p, const void *session) {
    return p && p->options.strictness != STRICTNESS_OFF && mariadb.is_local(session) && mariadb.replicates(session);
}

static bool needs_innodb(struct provider *p, struct object_name table, struct token engine) {
    return keeps_rows_local(number_of(engine)) && local_tables_locality(p, table) == LOCALITY_FORBIDDEN;
}

// An application may move a local table from memory to the disk. With InnoDB the nodes would replicate writes to rows that only one has.
static bool needs_aria(struct provider *p, struct object_name table, struct token engine) {
    return token_is(token_unquoted(engine), "InnoDB Innobase ") && p->options.strictness == STRICTNESS_ENFORCING &&
           keeps_rows_local(table_facts_read_engine(table)) && keeps_rows_local(ENGINE_ARIA) &&
           local_tables_locality(p, table) == LOCALITY_NAMED && catalog_ask(table, "SELECT EXISTS (SELECT 1 FROM %t)") != 0;
}

// Returns the engine that the table gets instead of the one that it asks for, or NULL. Gives the client a warning.
static const char *choose(struct provider *p, void *session, const struct statement *statement, bool creates, struct token engine) {
    struct target target;
    const struct object_name table = {target.database, target.name};
    if (!read_target(session, statement, &target) || (!creates && mariadb_has_temporary_table(session, table.database, table.name))) {
        return NULL;
    }
    const char *chosen = NULL;
    const char *reason = NULL;
    if (needs_innodb(p, table, engine) && (creates || table_facts_read_engine(table) == ENGINE_INNODB)) {
        chosen = "InnoDB";
        reason = "the rows of the other engine would stay on one node. If they shall, name the table in carillon.local_tables";
    } else if (!creates && needs_aria(p, table, engine)) {
        chosen = "Aria";
        reason = "each node has its own rows in it. To convert it, take it out of carillon.local_tables";
    }
    if (chosen) {
        char message[MESSAGE_BYTES];
        snprintf(message, sizeof message, "Using storage engine %s for table '%.192s', since %s", chosen, table.name, reason);
        mariadb.warn(session, LEVEL_WARNING, ER_WARN_USING_OTHER_HANDLER, message);
    }
    return chosen;
}

// The other nodes and the binary log get the session's text. A prepared statement runs again, so all is put back.
static bool execute_with_engine(const struct command_class *class, void *command, void *session, struct token named, const char *chosen) {
    struct server_string *engine = (struct server_string *)((char *)command + class->engine_offset);
    const struct server_string own_engine = *engine;
    const struct server_string own_text = *mariadb.text(session);
    struct text text = {0};
    text_add(&text, own_text.at, (size_t)(named.at - own_text.at));
    text_format(&text, " %s", chosen);
    text_add(&text, token_end(named), (size_t)(own_text.at + own_text.length - token_end(named)));
    if (!text.failed) {
        *engine = (struct server_string){chosen, strlen(chosen)};
        mariadb_set_text(session, (struct server_string){text.at, text.length});
    }
    const bool has_failed = class->execute(command, session);
    mariadb_set_text(session, own_text);
    *engine = own_engine;
    text_free(&text);
    return has_failed;
}

// The session's variables travel with the statement.
static bool execute_with_default(void *command, void *session, const char *chosen) {
    void **engine = mariadb.session_value(mariadb_variable("default_storage_engine"), session, NULL);
    void *own = *engine;
    void *other = mariadb.engine(session, &(struct server_string){chosen, strlen(chosen)}, false);
    *engine = other ? other : own;
    const bool has_failed = creation.execute(command, session);
    *engine = own;
    return has_failed;
}

static struct statement as_session_reads(void *session, struct statement statement) {
    statement.sql_mode = *(const uint64_t *)mariadb.session_value(mariadb_variable("sql_mode"), session, NULL);
    return statement;
}

static struct token default_engine(void *session) {
    return word(mariadb_text_of(mariadb_variable("default_storage_engine"), session, SCOPE_SESSION));
}

static bool execute(const struct command_class *class, void *command, void *session) {
    struct provider *p = served;
    if (!is_judged(p, session)) {
        return class->execute(command, session);
    }
    const struct statement statement = as_session_reads(session, mariadb_statement(session));
    const struct table_ddl ddl = table_ddl_read(&statement);
    const struct server_string *parsed = (const struct server_string *)((char *)command + class->engine_offset);
    const struct token named = token_unquoted(ddl.engine);
    const bool creates = class == &creation;
    const bool has_choice = !creates || (ddl.creates && !ddl.copies); // a temporary table keeps its engine
    const char *chosen = NULL;
    if (has_choice && parsed->at && parsed->length == named.length && memcmp(parsed->at, named.at, named.length) == 0 &&
        (chosen = choose(p, session, &statement, creates, named))) {
        return execute_with_engine(class, command, session, ddl.engine, chosen);
    }
    if (has_choice && creates && !parsed->at && (chosen = choose(p, session, &statement, true, default_engine(session)))) {
        return execute_with_default(command, session, chosen);
    }
    return class->execute(command, session);
}

static bool execute_creation(void *command, void *session) { return execute(&creation, command, session); }

static bool execute_alteration(void *command, void *session) { return execute(&alteration, command, session); }

static bool stand_in(struct command_class *class, const char *name, const char *with_engine, enum symbol method, executor *instead) {
    class->engine_offset = server_class_offset(with_engine, "Storage_engine_name");
    return class->engine_offset > 0 && server_class_replace(name, method, &class->execute, (void *)instead);
}

static void install(void) {
    protection_set(PROTECTION_NEW_ENGINES,
                   stand_in(&creation, "Sql_cmd_create_table", "Sql_cmd_create_table_like", SYMBOL_CREATE_TABLE_EXECUTE,
                            execute_creation) &&
                       stand_in(&alteration, "Sql_cmd_alter_table", "Sql_cmd_alter_table", SYMBOL_ALTER_TABLE_EXECUTE, execute_alteration));
}

// InnoDB rejects INSERT DELAYED. Without threads for it, the server runs a plain INSERT in its place.
static void stop_delaying_inserts(void) {
    void *variable = mariadb_variable("max_delayed_threads");
    if (variable) {
        *(unsigned long *)mariadb.global_value(variable, NULL, NULL) = 0;
    }
}

void new_engine_serve(struct provider *p) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, install);
    if (p && local_tables_locality(p, (struct object_name){"", ""}) != LOCALITY_BY_ENGINE) {
        stop_delaying_inserts();
    }
    served = p;
}

static void blank(struct token token) { memset((char *)token.at, ' ', token.length); }

// The lexer stands at an option's name. Returns one that stands at its value.
static struct lexer at_value(struct lexer lexer) {
    while (lexer_advance(&lexer) && token_is(lexer.token, "= ")) {
    }
    return lexer;
}

static void blank_option(struct token name, struct lexer value) {
    blank(name);
    blank(value.before);
    blank(value.token);
}

// A comma may stand beside an option of the table, so one without effect takes its place.
static void overwrite_options(const struct statement *statement) {
    static const char nothing[] = "MIN_ROWS 0";
    int depth = 0;
    bool is_in_partitions = false;
    for (struct lexer lexer = lexer_begin(statement); lexer_advance(&lexer) && !token_is(lexer.token, "SELECT ");) {
        depth += token_is(lexer.token, "( ") - token_is(lexer.token, ") ");
        is_in_partitions |= token_is(lexer.before, "PARTITION ") && token_is(lexer.token, "BY ");
        const struct lexer value = at_value(lexer);
        if (depth == 0 && !token_is(lexer.before, "TABLE EXISTS . ") &&
            (token_is(lexer.token, "TRANSACTIONAL ") || (token_is(lexer.token, "ROW_FORMAT ") && token_is(value.token, "FIXED PAGE ")))) {
            blank_option(lexer.token, value);
            memcpy((char *)lexer.token.at, nothing, sizeof nothing - 1);
            lexer = value;
        } else if (depth > 0 && is_in_partitions && token_is(lexer.token, "ENGINE ") && number_of(value.token) != ENGINE_NONE) {
            blank(token_is(lexer.before, "STORAGE ") ? lexer.before : lexer.token);
            blank_option(lexer.token, value);
            lexer = value;
        }
    }
}

void new_engine_drop_options(struct provider *p, void *session, struct statement statement) {
    if (!statement_begins_with(&statement, "CREATE ") || !statement_is_about(&statement, "TABLE OR ") || !is_judged(p, session) ||
        protection_is_off(PROTECTION_NEW_ENGINES)) {
        return;
    }
    statement = as_session_reads(session, statement);
    struct lexer end = lexer_begin(&statement);
    while (lexer_advance(&end) && !token_is(end.token, "; ")) {
    }
    statement.length = (size_t)(end.token.at - statement.text);
    const struct table_ddl ddl = table_ddl_read(&statement);
    struct target target;
    if (ddl.creates && read_target(session, &statement, &target) &&
        needs_innodb(p, (struct object_name){target.database, target.name},
                     ddl.engine.kind == TOKEN_END ? default_engine(session) : ddl.engine)) {
        overwrite_options(&statement);
    }
}
