// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "sql.h"

#include "base/lexer.h"
#include "statement_stack.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

// More than the server's own threads have: its checks of the stack's depth count on that.
enum { STACK_BYTES = 8 << 20 };

#define NO_LIMIT ((uint64_t)1 << 62)

static _Thread_local bool is_own_thread;
static pthread_mutex_t limits_lock = PTHREAD_MUTEX_INITIALIZER;

struct result {
    struct sql *sql;
    const struct command_query *query;
    sql_row *row;
    void *context;
    struct text fields; // each with its zero
    size_t starts[SQL_FIELDS_MAX];
    size_t count;
};

static void fail(void *context, unsigned error, const char *message) {
    struct sql *sql = context;
    sql->error = error;
    snprintf(sql->message, sizeof sql->message, "%s", message);
}

static int on_text(void *context, const char *text, size_t length, const CHARSET *charset) {
    (void)charset;
    struct result *result = context;
    if (result->count < SQL_FIELDS_MAX) {
        result->starts[result->count++] = result->fields.length;
        text_add(&result->fields, text, length);
        text_add(&result->fields, "", 1);
    }
    return 0;
}

static int on_null(void *context) { return on_text(context, "", 0, NULL); }

static int on_long_integer(void *context, long long value, unsigned is_unsigned) {
    char digits[24];
    const int length = snprintf(digits, sizeof digits, is_unsigned ? "%llu" : "%lld", value);
    return on_text(context, digits, (size_t)length, NULL);
}

static int on_integer(void *context, long long value) { return on_long_integer(context, value, 0); }

static int on_end_row(void *context) {
    struct result *result = context;
    if (result->fields.failed) {
        fail(result->sql, ER_UNKNOWN_ERROR, "memory ran out");
    } else if (result->row) {
        const char *fields[SQL_FIELDS_MAX];
        for (size_t i = 0; i < SQL_FIELDS_MAX; i++) {
            fields[i] = i < result->count ? result->fields.at + result->starts[i] : "";
        }
        result->row(result->context, fields);
    }
    return 0;
}

static int on_begin_row(void *context) {
    struct result *result = context;
    result->count = 0;
    text_clear(&result->fields);
    return 0;
}

static void on_error(void *context, unsigned error, const char *message, const char *state) {
    (void)state;
    fail(((struct result *)context)->sql, error, message);
}

// The plugin asks for texts and integers only, and needs nothing of the rest.
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wunused-parameter"
// NOLINTBEGIN(misc-unused-parameters)
static int on_begin_columns(void *context, unsigned count, unsigned flags, const CHARSET *charset) { return 0; }
static int on_column(void *context, const void *column, const CHARSET *charset) { return 0; }
static int on_end_columns(void *context, unsigned status, unsigned warnings) { return 0; }
static int on_other(void *context, const void *value) { return on_null(context); }
static int on_real(void *context, double value, uint32_t decimals) { return on_null(context); }
static int on_time(void *context, const void *value, unsigned decimals) { return on_null(context); }
static void on_abort_row(void *context) {}
static void on_ok(void *context, unsigned status, unsigned warnings, unsigned long long rows, unsigned long long id, const char *text) {}
static void on_shutdown(void *context, int is_server) {}
static unsigned long capabilities(void *context) { return 0; }
static bool is_alive(void *context) { return true; }
// NOLINTEND(misc-unused-parameters)
#pragma GCC diagnostic pop

static const struct command_callbacks callbacks = {
    on_begin_columns, on_column, on_end_columns, on_begin_row, on_end_row, on_abort_row, capabilities, on_null, on_integer,
    on_long_integer, on_other, on_real, on_other, on_time, on_time, on_text, on_ok, on_error, on_shutdown, is_alive};

static void run_query(void *context) {
    struct result *result = context;
    struct sql *sql = result->sql;
    if (server.command->run(sql->session, COMMAND_QUERY, result->query, NULL, &callbacks, RESULTS_AS_TEXT, result) && !sql->error) {
        fail(sql, ER_SESSION_WAS_KILLED, "the server ended the plugin's session");
    }
}

static bool execute(struct sql *sql, const char *text, size_t length, sql_row *row, void *context) {
    const struct command_query query = {.text = text, .length = (unsigned)length};
    struct result result = {.sql = sql, .query = &query, .row = row, .context = context};
    sql->error = 0;
    statement_stack_run(run_query, &result);
    text_free(&result.fields);
    if (sql->error && server.is_killed(server.session_info->thread(sql->session))) {
        sql_close(sql);
    }
    return !sql->error;
}

void sql_act_as(struct sql *sql, const char *user, const char *host) {
    void *context = NULL;
    if (sql->session && !server.security->get(server.session_info->thread(sql->session), &context)) {
        server.skip_grants(context, user ? user : "wsrep", user ? host : "localhost");
    }
}

void sql_limit_packets(struct sql *sql, uint64_t bytes) {
    void *variable = server.variables[VARIABLE_PACKET_LIMIT];
    if (sql->session) {
        uint64_t *limit = (uint64_t *)server.session_place(variable, server.session_info->thread(sql->session));
        *limit = bytes ? bytes : *(const uint64_t *)server.global_place(variable);
    }
}

// A table that such a session has opened is lent to clients, so it must be opened as they would: see opening.h.
unsigned long long sql_own_mode(void) {
    return *(const uint64_t *)server.global_place(server.variables[VARIABLE_SQL_MODE]) &
           (MODE_NO_BACKSLASH_ESCAPES | MODE_NO_UNSIGNED_SUBTRACTION);
}

bool sql_reset(struct sql *sql) {
    // It has no string, which the session's present collation_connection would convert. Isolation level 1 is READ COMMITTED.
    char settings[1024];
    const int length = snprintf(
        settings, sizeof settings,
        "SET NAMES utf8mb4, sql_mode = %llu, timestamp = DEFAULT, autocommit = 1, completion_type = NO_CHAIN, "
        "transaction_isolation = 1, transaction_read_only = 0, max_execution_time = 0, sql_select_limit = 1 << 62, "
        "sql_big_selects = 1, lock_wait_timeout = 31536000, innodb_lock_wait_timeout = 31536000, innodb_strict_mode = 0, "
        "foreign_key_checks = 1, unique_checks = 1, default_storage_engine = InnoDB, immediate_server_version = DEFAULT, "
        "sql_require_primary_key = 0, sql_safe_updates = 0"
        "/*!80030 , sql_generate_invisible_primary_key = 0, show_gipk_in_create_table_and_information_schema = 1 */"
        "/*!80400 , restrict_fk_on_non_standard_key = 0 */", sql_own_mode());
    sql_act_as(sql, NULL, NULL);
    return !sql->session || execute(sql, settings, (size_t)length, NULL, NULL);
}

// The server reads such a limit only at one moment, and knows no exception. A client that comes in the same moment passes, too.
static uint64_t lift_limit(enum server_variable variable) {
    return atomic_exchange((_Atomic uint64_t *)server.global_place(server.variables[variable]), NO_LIMIT);
}

// Unless SET GLOBAL has come between.
static void restore_limit(enum server_variable variable, uint64_t limit) {
    atomic_compare_exchange_strong((_Atomic uint64_t *)server.global_place(server.variables[variable]), &(uint64_t){NO_LIMIT}, limit);
}

bool sql_lift_limits(struct sql *sql) {
    THD *thread = server.session_info->thread(sql->session);
    *(uint64_t *)server.session_place(server.variables[VARIABLE_PARSER_LIMIT], thread) = NO_LIMIT;
    pthread_mutex_lock(&limits_lock);
    const uint64_t of_transactions = lift_limit(VARIABLE_CACHE_LIMIT);
    const uint64_t of_statements = lift_limit(VARIABLE_STATEMENT_CACHE_LIMIT);
    const bool ok = !server.open_caches(thread);
    restore_limit(VARIABLE_STATEMENT_CACHE_LIMIT, of_statements);
    restore_limit(VARIABLE_CACHE_LIMIT, of_transactions);
    pthread_mutex_unlock(&limits_lock);
    if (!ok) {
        fail(sql, ER_UNKNOWN_ERROR, "memory ran out");
    }
    return ok;
}

bool sql_set_database(struct sql *sql, const char *name) {
    const struct server_text text = {*name ? name : NULL, strlen(name)};
    const bool ok = !sql->session || !server.set_database(server.session_info->thread(sql->session), &text);
    if (!ok) {
        fail(sql, ER_UNKNOWN_ERROR, "memory ran out");
    }
    return ok;
}

static bool open_session(struct sql *sql) {
    fail(sql, ER_SESSION_WAS_KILLED, "the server gives the plugin no session");
    sql->session = server.session->open(fail, sql);
    if (!sql->session && sql->error == ER_CON_COUNT_ERROR) { // the clients that have the places may be waiting for this session
        pthread_mutex_lock(&limits_lock);
        const uint64_t limit = lift_limit(VARIABLE_CONNECTION_LIMIT);
        sql->session = server.session->open(fail, sql);
        restore_limit(VARIABLE_CONNECTION_LIMIT, limit);
        pthread_mutex_unlock(&limits_lock);
    }
    if (!sql->session) {
        return false;
    }
    sql->id = server.session_info->id(sql->session);
    if (!sql_reset(sql)) {
        sql_close(sql);
    }
    return sql->session != NULL;
}

void sql_close(struct sql *sql) {
    if (sql->session) {
        server.session->close(sql->session);
        sql->session = NULL;
        sql->id = 0;
    }
    text_free(&sql->own_variables);
    text_free(&sql->changed_variables);
}

bool sql_run_text(struct sql *sql, const char *text, size_t length) {
    return (sql->session || open_session(sql)) && execute(sql, text, length, NULL, NULL);
}

bool sql_run_built(struct sql *sql, struct text *statement) {
    if (statement->failed) {
        fail(sql, ER_UNKNOWN_ERROR, "memory ran out");
    }
    const bool ok = !statement->failed && sql_run_text(sql, statement->at, statement->length);
    text_clear(statement);
    return ok;
}

static bool __attribute__((format(printf, 4, 0))) run(struct sql *sql, sql_row *row, void *context, const char *format, va_list arguments) {
    text_clear(&sql->statement);
    text_vformat(&sql->statement, format, arguments);
    if (sql->statement.failed) {
        fail(sql, ER_UNKNOWN_ERROR, "memory ran out");
        return false;
    }
    return (sql->session || open_session(sql)) && execute(sql, sql->statement.at, sql->statement.length, row, context);
}

bool sql_run(struct sql *sql, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    const bool ok = run(sql, NULL, NULL, format, arguments);
    va_end(arguments);
    return ok;
}

bool sql_select(struct sql *sql, sql_row *row, void *context, const char *format, ...) {
    va_list arguments;
    va_start(arguments, format);
    const bool ok = run(sql, row, context, format, arguments);
    va_end(arguments);
    return ok;
}

unsigned sql_read(void *sql, const char *query, sql_row *row, void *context) {
    return sql_select(sql, row, context, "%s", query) ? 0 : ((struct sql *)sql)->error;
}

static void keep_first(void *context, const char *const *fields) {
    text_clear(context);
    text_format(context, "%s", fields[0]);
}

char *sql_value(struct sql *sql, const char *format, ...) {
    struct text value = {0};
    va_list arguments;
    va_start(arguments, format);
    const bool ok = run(sql, keep_first, &value, format, arguments);
    va_end(arguments);
    text_add(&value, "", 0);
    if (ok && value.failed) {
        fail(sql, ER_UNKNOWN_ERROR, "memory ran out");
    }
    if (sql->error) {
        text_free(&value);
    }
    return value.at;
}

bool sql_is_own_thread(void) { return is_own_thread; }

bool sql_become_client(struct sql *sql) {
    sql->has_been_client = sql->session || open_session(sql);
    is_own_thread = !sql->has_been_client;
    return sql->has_been_client;
}

// The server counts thread_stack from where this runs, and an applier needs as much of it as the client at the origin had.
static void register_thread(void *context) {
    (void)context;
    if (server.session->init_thread(server.plugin)) {
        server_log(WSREP_LOG_ERROR, "The server refuses a thread of the plugin, which cannot work without it");
        abort();
    }
}

static void *thread_main(void *argument) {
    struct sql_thread *thread = argument;
    is_own_thread = true;
    // Else the performance schema does not show for whose locks the thread waits.
    server.set_instrumented(server.new_instrumented(*server.connection_instrument, 0, thread, 0));
    statement_stack_run(register_thread, NULL);
    thread->run(&thread->sql, thread->context);
    sql_close(&thread->sql);
    text_free(&thread->sql.statement);
    server.session->deinit_thread();
    server.end_instrumented();
    return NULL;
}

bool sql_thread_start(struct sql_thread *thread, void (*work)(struct sql *, void *context), void *context) {
    thread->run = work;
    thread->context = context;
    pthread_attr_t attributes;
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, STACK_BYTES);
    // The server's signals are for its own thread, and the plugin's first one starts before the server has blocked them.
    sigset_t blocked;
    sigset_t before;
    sigfillset(&blocked);
    sigdelset(&blocked, SIGSEGV);
    sigdelset(&blocked, SIGABRT);
    pthread_sigmask(SIG_SETMASK, &blocked, &before);
    const int error = pthread_create(&thread->thread, &attributes, thread_main, thread);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    pthread_attr_destroy(&attributes);
    if (error) {
        server_log(WSREP_LOG_ERROR, "The plugin cannot start a thread: %s", strerror(error));
    }
    thread->is_started = !error;
    return !error;
}

void sql_thread_join(struct sql_thread *thread) {
    if (thread->is_started) {
        pthread_join(thread->thread, NULL);
        thread->is_started = false;
    }
}
