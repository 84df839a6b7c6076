// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "statement_rules.h"

#include "base/protections.h"
#include "base/suspects.h"
#include "catalog.h"
#include "client_statement.h"
#include "common_globals.h"
#include "current_database.h"
#include "definers.h"
#include "empty_table.h"
#include "equal_values.h"
#include "hidden_calls.h"
#include "late_privileges.h"
#include "local_tables.h"
#include "mariadb/server_locks.h"
#include "node_facts.h"
#include "password_hashes.h"
#include "premises.h"
#include "routine_grants.h"
#include "rows_elsewhere.h"
#include "server.h"
#include "sql/statement.h"
#include "sql/table_ddl.h"
#include "sql/varying.h"
#include "strict.h"
#include "system_tables.h"
#include "table_facts.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

#define OF_TABLE " WHERE table_schema = %d AND table_name = %n"
#define NOW_FUNCTIONS "NOW CURRENT_TIMESTAMP LOCALTIME LOCALTIMESTAMP CURDATE CURRENT_DATE CURTIME CURRENT_TIME "

// What a rule knows of the statement. Each rule returns NULL, or the reason for a refusal.
struct subject {
    const struct proposal *proposal;
    const struct statement *text;
    char database[NAME_BYTES];
    char name[NAME_BYTES];
    bool has_caught_up;
    bool relies_on_empty_table;
};

static bool runs(const struct subject *subject, const char *commands) { return mariadb_runs(subject->proposal->session, commands); }

static void catch_up(struct subject *subject) {
    if (!subject->has_caught_up) {
        subject->proposal->catch_up(subject->proposal->provider);
        subject->has_caught_up = true;
    }
}

static long ask(struct subject *subject, const char *query) {
    catch_up(subject);
    return catalog_ask((struct object_name){subject->database, subject->name}, query);
}

// The statement's text has the client's character set and letter case. Its keys have the names as the server spells them.
static void spell(char name[NAME_BYTES], const struct proposal *proposal, size_t part) {
    char similar[NAME_BYTES] = "";
    for (size_t i = 0; i < proposal->key_count; i++) {
        char spelled[NAME_BYTES] = "";
        if (part < proposal->keys[i].key_parts_num && proposal->keys[i].key_parts[part].len > 0) {
            const wsrep_buf_t key = proposal->keys[i].key_parts[part];
            snprintf(spelled, sizeof spelled, "%.*s", (int)key.len, (const char *)key.ptr);
        }
        if (strcmp(spelled, name) == 0) {
            return;
        }
        if (!*similar && (strcasecmp(spelled, name) == 0 || (!text_is_ascii(spelled) && !text_is_ascii(name)))) {
            memcpy(similar, spelled, sizeof similar);
        }
    }
    if (*similar) {
        memcpy(name, similar, sizeof similar);
    }
}

static void choose(struct subject *subject, const char *database, const char *name) {
    snprintf(subject->database, NAME_BYTES, "%s", database);
    snprintf(subject->name, NAME_BYTES, "%s", name);
    spell(subject->database, subject->proposal, 0);
    spell(subject->name, subject->proposal, 1);
}

typedef void name_reader(const struct statement *statement, const char *database, struct text *names);

static void choose_first(struct subject *subject, name_reader *add_names) {
    struct text names = {0};
    const char *database = NULL;
    const char *name = NULL;
    add_names(subject->text, subject->proposal->event->query.database, &names);
    const bool has_one = names_next(&names, &database, &name);
    choose(subject, has_one ? database : "", has_one ? name : "");
    text_free(&names);
}

static bool may_have_rows(struct subject *subject) {
    const bool may = ask(subject, "SELECT EXISTS (SELECT 1 FROM %t)") != 0 &&
                     ask(subject, "SELECT COUNT(*) FROM information_schema.tables" OF_TABLE);
    subject->relies_on_empty_table |= !may;
    return may;
}

// Each node keeps the rows of such a table in the order in which it has got them.
static bool lacks_order(struct subject *subject) {
    return ask(subject, HAS_PRIMARY_KEY) != 1 && may_have_rows(subject);
}

// A new column fails this query.
static bool may_get_numbers(struct subject *subject, struct token column) {
    struct text query = {0};
    const int length = memchr(column.at, '%', column.length) ? 0 : (int)column.length;
    text_format(&query, "SELECT EXISTS (SELECT 1 FROM %%t t WHERE IFNULL(t.%.*s, 0) = 0)", length, column.at);
    const bool may = query.failed || ask(subject, query.at) != 0;
    text_free(&query);
    return may;
}

// The server goes on from the table's counter unless the statement drops the column that has had it.
static bool keeps_counter(struct subject *subject) {
    struct text column = {0};
    catch_up(subject);
    const bool keeps = catalog_read((struct object_name){subject->database, subject->name},
                                    "SELECT column_name FROM information_schema.columns" OF_TABLE " AND extra LIKE '%%auto_increment%%'",
                                    &column) && column.length > 0 && !table_ddl_drops_column(subject->text, column.at);
    text_free(&column);
    return keeps;
}

static bool drops_duplicates(const struct subject *subject, const struct table_ddl *ddl) {
    return ddl->has_key && statement_has_pair(subject->text, "ALTER ONLINE ", "IGNORE ");
}

static bool numbers_from_counter(struct subject *subject, const struct table_ddl *ddl) {
    return ddl->numbered.kind != TOKEN_END && !ddl->sets_counter && keeps_counter(subject) && may_get_numbers(subject, ddl->numbered);
}

// True also for a table in which each node has its own rows anyway.
static bool gets_equal_values(struct subject *subject, const struct table_ddl *ddl) {
    const struct object_name table = {subject->database, subject->name};
    catch_up(subject);
    const int engine = table_facts_read_engine(table);
    if (engine != ENGINE_INNODB && ddl->engine.kind == TOKEN_END) {
        return engine != ENGINE_NONE && !local_tables_mode_replicates(engine) && strcmp(table.database, "mysql") != 0;
    }
    const bool reserves_values = !protection_is_off(PROTECTION_SEQUENCES) && !node_facts_lack("reserves_values", "1");
    return engine != ENGINE_NONE && !ddl->has_default_of_node && (!ddl->has_default_of_sequence || reserves_values) &&
           equal_values_add_notes(table, subject->text, numbers_from_counter(subject, ddl), subject->proposal->notes);
}

static const char *new_values(struct subject *subject, const struct table_ddl *ddl) {
    const bool computes = ddl->varying_default.kind != TOKEN_END || ddl->numbered.kind != TOKEN_END || drops_duplicates(subject, ddl);
    if (!computes || gets_equal_values(subject, ddl)) {
        return NULL;
    }
    if (ddl->varying_default.kind != TOKEN_END && may_have_rows(subject)) {
        return "each node would compute other values for the new column. Add the column without its default, UPDATE the rows, and then "
               "set the default";
    }
    if (ddl->numbered.kind != TOKEN_END && lacks_order(subject) && may_get_numbers(subject, ddl->numbered)) {
        return "the table has no primary key, so each node would number its rows in another order. Create a new table with the "
               "AUTO_INCREMENT column, fill it with INSERT ... SELECT, and swap the two with RENAME TABLE";
    }
    if (numbers_from_counter(subject, ddl) && may_have_rows(subject)) {
        return "each node would number the rows from its own counter. Say where to begin, with the option AUTO_INCREMENT = n";
    }
    if (drops_duplicates(subject, ddl) && lacks_order(subject)) {
        return "the table has no primary key, so each node would keep another one of the duplicates. Delete the duplicates first, and "
               "leave out IGNORE";
    }
    return NULL;
}

// Each node would convert its own rows. A client may add one after the other nodes have answered, so the scrub compares the table, too.
static const char *local_rows(struct subject *subject, const struct table_ddl *ddl) {
    if (!ddl->creates && statement_has_pair(subject->text, "SEQUENCE ", "= 0 ") &&
        ask(subject, "SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = %d AND table_name = %n "
                     "AND table_type = 'SEQUENCE'") > 0) {
        return "each node would keep its own state of the sequence as a row. Copy it by CREATE TABLE ... SELECT, and drop the sequence";
    }
    if (ddl->creates || !token_is(token_unquoted(ddl->engine), "INNODB INNOBASE ") || strcmp(subject->database, "mysql") == 0) {
        return NULL;
    }
    catch_up(subject);
    const int engine = table_facts_read_engine((struct object_name){subject->database, subject->name});
    if (engine == ENGINE_NONE || engine == ENGINE_INNODB || local_tables_mode_replicates(engine)) {
        return NULL;
    }
    suspects_add(SUSPICION_UNREPLICATED_WRITE, subject->database, subject->name);
    if (may_have_rows(subject)) {
        return rows_elsewhere_may_differ((struct object_name){subject->database, subject->name})
                   ? "each node would convert its own rows, and another node has other ones, or does not answer. Create a new InnoDB "
                     "table, fill it with INSERT ... SELECT on the node whose rows count, and swap the two with RENAME TABLE"
                   : NULL;
    }
    return rows_elsewhere_may_exist((struct object_name){subject->database, subject->name})
               ? "the table's engine is not replicated, and another node has rows of its own in it, or does not answer. Copy them to a new "
                 "InnoDB table on that node, or run TRUNCATE first"
               : NULL;
}

static const char *versioned_cascade(struct subject *subject, const struct table_ddl *ddl) {
    const bool cascades = statement_has(subject->text, "REFERENCES ") &&
                          statement_has_pair(subject->text, "UPDATE DELETE ", "CASCADE SET ");
    bool versions = false;
    for (struct lexer lexer = lexer_begin(subject->text); lexer_advance(&lexer);) {
        versions |= token_is(lexer.before, "WITH ADD ") && token_is(lexer.token, "SYSTEM ") && token_is(lexer_peek(lexer), "VERSIONING ");
    }
    bool has_both = cascades && versions;
    if (!ddl->creates && cascades && !versions) {
        has_both = ask(subject, "SELECT table_type = 'SYSTEM VERSIONED' FROM information_schema.tables" OF_TABLE) == 1;
    } else if (!ddl->creates && versions && !cascades) {
        has_both = ask(subject, HAS_CASCADE) == 1;
    }
    return has_both ? "each node would give other times to the versions that a cascade makes, and a node could leave. Use RESTRICT in the "
                      "foreign keys of a system-versioned table"
                    : NULL;
}

// The server sends a write as text if wsrep_mode replicates its table's engine, and so does the guard for system tables.
static const char *varying_write(const struct subject *subject) {
    if (varying_find(subject->text).kind != TOKEN_END || statement_has(subject->text, "? ") ||
        (statement_has(subject->text, "LIMIT ") && !statement_has_pair(subject->text, "ORDER ", "BY "))) {
        return "this write is replicated as text, and its variables, functions such as UUID(), or LIMIT would give other rows on each "
               "node. Write constants, and give LIMIT an ORDER BY. A table of your own can use InnoDB instead";
    }
    return NULL;
}

static bool has_date_literal(const struct statement *statement) {
    for (struct lexer lexer = lexer_begin(statement); lexer_advance(&lexer);) {
        const struct token bare = token_unquoted(lexer.token);
        const size_t shortest = strlen(lexer.token.kind == TOKEN_QUOTED ? "1-1-1" : "20010101");
        if (bare.length >= shortest && isdigit((unsigned char)*bare.at) && memcmp(bare.at, "0000", strlen("0000")) != 0 &&
            !token_is(lexer.before, "= ")) {
            return true;
        }
    }
    return false;
}

static bool names_timestamp_column(struct subject *subject) {
    struct text columns = {0};
    catch_up(subject);
    bool names = !catalog_read((struct object_name){subject->database, subject->name},
                               "SELECT GROUP_CONCAT(column_name SEPARATOR '\n') FROM information_schema.columns" OF_TABLE
                               " AND data_type = 'timestamp'", &columns);
    for (char *rest = columns.at, *column; !names && (column = strsep(&rest, "\n"));) {
        for (struct lexer lexer = lexer_begin(subject->text); lexer_advance(&lexer);) {
            names |= *column && token_spells(lexer.token, column) && !token_is(lexer.before, "AFTER ");
        }
    }
    text_free(&columns);
    return names;
}

static bool converts_local_time(struct subject *subject) {
    const struct statement *text = subject->text;
    if (runs(subject, "create_event alter_event ")) {
        return statement_has(text, "AT STARTS ENDS ") && (has_date_literal(text) || statement_has(text, "CURDATE CURRENT_DATE "));
    }
    const bool names_timestamp = statement_has(text, "TIMESTAMP UNIX_TIMESTAMP ");
    if (names_timestamp && has_date_literal(text)) {
        return true;
    }
    if (!runs(subject, "alter_table ")) {
        return false;
    }
    const bool stores_now = statement_has(text, NOW_FUNCTIONS) && statement_has(text, "DATETIME DATE TIME CHAR VARCHAR TEXT ");
    const bool converts = statement_has(text, "MODIFY CHANGE AS ") && (names_timestamp || names_timestamp_column(subject));
    return (stores_now || converts) && may_have_rows(subject);
}

// The statement travels with the session's time zone, but SYSTEM is that of each node's own machine.
static const char *system_time_zones(struct subject *subject) {
    const bool uses_them = common_globals_may_differ(GLOBAL_SYSTEM_TIME_ZONE) &&
                           strcmp(mariadb_text_of(mariadb_variable("time_zone"), subject->proposal->session, SCOPE_SESSION), "SYSTEM") == 0;
    return uses_them && converts_local_time(subject) && common_globals_differ(GLOBAL_SYSTEM_TIME_ZONE)
               ? "the machines of the nodes have different time zones, so each node would compute other times. Give the session a "
                 "time_zone other than SYSTEM"
               : NULL;
}

static const char *table_rules(struct subject *subject) {
    const struct table_ddl ddl = table_ddl_read(subject->text);
    choose_first(subject, statement_add_tables);
    const char *reason = ddl.selects ? varying_write(subject) : new_values(subject, &ddl);
    reason = reason ? reason : local_rows(subject, &ddl);
    reason = reason ? reason : system_time_zones(subject);
    return reason ? reason : versioned_cascade(subject, &ddl);
}

// DROP TRIGGER does not name its table, but has that table's key.
static bool has_locked_tables_of_keys(const struct proposal *proposal) {
    bool has_all = true;
    for (size_t i = 0; has_all && i < proposal->key_count; i++) {
        const wsrep_key_t key = proposal->keys[i];
        if (key.key_parts_num > 1 && key.key_parts[1].len > 0) {
            char names[2][NAME_BYTES];
            for (size_t part = 0; part < 2; part++) {
                snprintf(names[part], NAME_BYTES, "%.*s", (int)key.key_parts[part].len, (const char *)key.key_parts[part].ptr);
            }
            has_all = server_may_have_locked_for_writing(names[0], names[1]);
        }
    }
    return has_all;
}

// The server finds out only after it has replicated the statement that LOCK TABLES forbids it.
static const char *unlocked_table(struct subject *subject) {
    static const char reason[] = "under LOCK TABLES this statement would fail on this node, and succeed on the others. Lock its table for "
                                 "WRITE, or run UNLOCK TABLES first";
    if (!mariadb.options(subject->proposal->session, OPTION_TABLE_LOCK) || runs(subject, WRITES "load flush analyze ")) {
        return NULL;
    }
    if (runs(subject, "drop_trigger ")) {
        return has_locked_tables_of_keys(subject->proposal) ? NULL : reason;
    }
    const bool has_list = runs(subject, "drop_table ");
    if (!has_list && !runs(subject, "create_table alter_table create_index drop_index truncate optimize repair create_trigger ")) {
        return reason;
    }
    struct text names = {0};
    name_reader *add_names = runs(subject, "create_trigger create_index drop_index ") ? statement_add_trigger_table : statement_add_tables;
    add_names(subject->text, subject->proposal->event->query.database, &names);
    bool are_locked = true;
    for (const char *database = NULL, *name = NULL; are_locked && names_next(&names, &database, &name);) {
        choose(subject, database, name);
        are_locked = server_may_have_locked_for_writing(subject->database, subject->name);
        if (!has_list) {
            break;
        }
    }
    for (struct lexer lexer = lexer_begin(subject->text); are_locked && runs(subject, "alter_table ") && lexer_advance(&lexer);) {
        if (token_is(lexer.before, "WITH ") && token_is(lexer.token, "TABLE ") && lexer_advance(&lexer)) { // of EXCHANGE PARTITION
            const char *database = NULL;
            const char *name = NULL;
            text_clear(&names);
            statement_add_name(lexer, subject->proposal->event->query.database, &names);
            are_locked = names_next(&names, &database, &name) && server_may_have_locked_for_writing(database, name);
        }
    }
    text_free(&names);
    return are_locked ? NULL : reason;
}

// An applier keeps a dropped routine in its cache.
static const char *missing_routine(struct subject *subject) {
    struct lexer lexer = lexer_begin(subject->text);
    while (lexer_advance(&lexer) && !token_is(lexer.before, "ON ")) {
    }
    if (!token_is(lexer.token, "PROCEDURE FUNCTION PACKAGE ") || token_is(lexer_peek(lexer), ". TO ")) {
        return NULL;
    }
    const bool is_body = token_is(lexer.token, "PACKAGE ") && token_is(lexer_peek(lexer), "BODY ");
    char query[VALUE_BYTES];
    snprintf(query, sizeof query, "SELECT COUNT(*) FROM mysql.proc WHERE (db = %%d OR @@lower_case_table_names AND LOWER(db) = LOWER(%%d)) "
             "AND name = %%n AND type = '%.*s%s'", (int)lexer.token.length, lexer.token.at, is_body ? " BODY" : "");
    lexer_advance(&lexer);
    if (is_body) {
        lexer_advance(&lexer);
    }
    struct text names = {0};
    const char *database = NULL;
    const char *name = NULL;
    statement_add_name(lexer, subject->proposal->event->query.database, &names);
    const bool is_named = names_next(&names, &database, &name);
    choose(subject, is_named ? database : "", is_named ? name : "");
    text_free(&names);
    return is_named && ask(subject, query) == 0 ? "the routine of this GRANT does not exist" : NULL;
}

static const char *account_rules(struct subject *subject) {
    for (struct lexer lexer = lexer_begin(subject->text); lexer_advance(&lexer);) {
        if (token_is(lexer.token, "CURRENT_ROLE ") && !token_is(lexer.before, "ADMIN ")) {
            return "the other nodes do not know the session's role. Write its name in place of CURRENT_ROLE";
        }
    }
    return runs(subject, "grant ") ? missing_routine(subject) : NULL;
}

static bool is_read_as_utf8(const struct subject *subject) {
    const char *charset = mariadb_text_of(mariadb_variable("character_set_client"), subject->proposal->session, SCOPE_SESSION);
    return strncmp(charset, "utf8", strlen("utf8")) == 0 || strcmp(charset, "binary") == 0;
}

// The server writes this text anew, in UTF-8, and puts quotes around its three names without any escape.
static const char *garbled_default_role(const struct subject *subject) {
    const struct statement *text = subject->text;
    size_t quotes = 0;
    bool is_ascii = true;
    for (size_t i = 0; i < text->length; i++) {
        quotes += text->text[i] == '\'';
        is_ascii &= !(text->text[i] & 0x80);
    }
    if (quotes != 6 || (memchr(text->text, '\\', text->length) && !(text->sql_mode & MODE_NO_BACKSLASH_ESCAPES))) {
        return "the server would send a name with an apostrophe or a backslash wrongly. Use another name for the role or the account";
    }
    return is_ascii || is_read_as_utf8(subject) ? NULL : "the other nodes would read other names. Run SET NAMES utf8mb4";
}

static bool writes_beyond_system_tables(const struct subject *subject) {
    const struct proposal *proposal = subject->proposal;
    bool is_beyond = false;
    for (size_t i = 0; i < proposal->key_count; i++) {
        const wsrep_buf_t database = proposal->keys[i].key_parts[0];
        is_beyond |= database.len != strlen("mysql") || memcmp(database.ptr, "mysql", database.len) != 0;
    }
    return is_beyond && runs(subject, WRITES "load ");
}

static const char *write_rules(const struct subject *subject) {
    const char *reason = varying_write(subject);
    if (!reason && writes_beyond_system_tables(subject) && hidden_calls_vary(subject->text, subject->proposal->event->query.database)) {
        return "this write is replicated as text, and a trigger, default, view or routine behind it has a variable or a function such as "
               "UUID(), which would give other rows on each node. Use InnoDB";
    }
    return reason;
}

// ALTER TABLE needs it only for CHARACTER SET DEFAULT and the like.
static bool uses_collation_of_database(const struct subject *subject) {
    return runs(subject, "create_table create_procedure create_function create_trigger create_event ") ||
           (runs(subject, "alter_table ") && statement_has(subject->text, "DEFAULT ") &&
            statement_has(subject->text, "CHARACTER CHAR CHARSET COLLATE "));
}

static const char *reason_against(struct subject *subject) {
    const char *reason = unlocked_table(subject);
    if (reason) {
        return reason;
    }
    // Without the audit plugin the text may lack the values of a prepared statement. See parameter_values.h.
    if (!runs(subject, WRITES) && statement_has(subject->text, "? ")) {
        return "the other nodes would not get the values of the statement's parameters. Write the values into its text";
    }
    // An event that names a collation of the database comes from a session that has set collation_database.
    if (uses_collation_of_database(subject) && !subject->proposal->event->query.database_collation) {
        if (!client_statement_is_outermost(subject->proposal->session) && current_database_is_stale(subject->proposal->session)) {
            return "another session has changed the collation of the current database. Connect anew, and repeat the statement";
        }
        premises_add_collation(subject->proposal->session, subject->proposal->notes);
    }
    if (runs(subject, "drop_trigger ")) {
        premises_add_table(subject->proposal->keys, subject->proposal->key_count, subject->proposal->notes);
    }
    if (runs(subject, "create_table alter_table ")) {
        return table_rules(subject);
    }
    if (runs(subject, "grant revoke revoke_all grant_role revoke_role ")) {
        return account_rules(subject);
    }
    if (runs(subject, "create_event alter_event ")) {
        return varying_is_in_schedule(subject->text) ? "each node would compute another schedule. Use constants and NOW()"
                                                     : system_time_zones(subject);
    }
    if (runs(subject, "create_view ") && hidden_calls_use_temporary_table(subject->text, subject->proposal->event->query.database)) {
        return "a function of the view uses a temporary table, so only this node would reject the view. Drop that table first";
    }
    return runs(subject, WRITES) ? write_rules(subject) : NULL;
}

// For accounts and stored programs the server looks at these two settings only when it writes its own tables.
static const char *read_only_session(const struct subject *subject) {
    void *session = subject->proposal->session;
    if (runs(subject, "flush analyze ") || mariadb.is_replica(session)) {
        return NULL;
    }
    if (mariadb.only_reads(session)) {
        return "the session's transactions are READ ONLY. Run SET SESSION TRANSACTION READ WRITE first";
    }
    return mariadb_is_on("read_only", session) && mariadb.lacks_privilege(session, PRIVILEGE_READ_ONLY_ADMIN, true)
               ? "this server has read_only=ON. Use another node, or an account with READ_ONLY ADMIN"
               : NULL;
}

static bool keeps_forbidden_definer(struct subject *subject) {
    if (!runs(subject, "create_view ") || !statement_begins_with(subject->text, "ALTER ")) {
        return false;
    }
    choose_first(subject, statement_add_objects);
    return definers_is_forbidden_to_keep(subject->proposal->session, (struct object_name){subject->database, subject->name});
}

bool statement_rules_admit(const struct proposal *proposal) {
    struct subject subject = {.proposal = proposal, .text = &proposal->event->body};
    if (definers_is_forbidden(proposal->session, subject.text) || keeps_forbidden_definer(&subject)) {
        strict_refuse("access denied. Another account as DEFINER or ADMIN needs the privilege SET USER");
        return false;
    }
    const char *missing = read_only_session(&subject);
    missing = missing ? missing : late_privileges_missing(proposal);
    if (missing) {
        strict_refuse(missing);
        return false;
    }
    // Also in the mode off, since such a name could make the appliers run a statement for another account.
    const char *garbled = runs(&subject, "set_option ") && statement_has_pair(subject.text, "DEFAULT ", "ROLE ")
                              ? garbled_default_role(&subject) : NULL;
    if (garbled) {
        strict_refuse(garbled);
        return false;
    }
    if (password_hashes_are_rejected(proposal->session, subject.text)) {
        strict_refuse("with strict_password_validation and a plugin that validates passwords, a password cannot be given as a hash. Give "
                      "it as text, or turn that variable off");
        return false;
    }
    if (definers_function_lacks_trust(proposal->session, subject.text)) {
        strict_refuse("with a binary log, a function needs the privilege SUPER, and one of DETERMINISTIC, NO SQL and READS SQL DATA. Or "
                      "set log_bin_trust_function_creators");
        return false;
    }
    if (system_tables_make_aria_replicate() && writes_beyond_system_tables(&subject)) {
        strict_refuse("another session is loading system tables, and a write to an Aria table would be replicated meanwhile. Retry it");
        return false;
    }
    const char *reason = NULL;
    if (runs(&subject, "create_procedure create_function create_package create_package_body ")) {
        catch_up(&subject); // the account may have just got or lost its privileges on another node
        reason = routine_grants_add_notes(proposal->session, proposal->event, proposal->notes);
    }
    if (!reason && proposal->provider->options.strictness != STRICTNESS_OFF) {
        reason = reason_against(&subject);
    }
    if (subject.relies_on_empty_table && proposal->provider->options.strictness == STRICTNESS_ENFORCING) {
        empty_table_add_note((struct object_name){subject.database, subject.name}, proposal->notes);
    }
    return !reason || strict_allows_sending(proposal->provider, proposal->session, reason);
}
