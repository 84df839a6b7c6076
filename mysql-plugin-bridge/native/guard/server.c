// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "server.h"

#include "base/protections.h"
#include "base/symbols.h"
#include "own_kill.h"
#include "sql/statement.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

enum { COMMANDS_MAX = 256, VARIABLES_MAX = 64, OPTION_BINARY_LOG = 1 << 18 };

struct mariadb mariadb;
static const char *command_names[COMMANDS_MAX];
static bool is_found;
static const struct server_string no_base;

static const struct {
    void *place;
    enum symbol symbol;
} symbols[] = {
    {&mariadb.session, SYMBOL_CURRENT_THD},
    {&mariadb.sql_command, SYMBOL_THD_SQL_COMMAND},
    {&mariadb.protocol_command, SYMBOL_THD_CURRENT_COMMAND},
    {&mariadb.text, SYMBOL_THD_QUERY_STRING},
    {&mariadb.database, SYMBOL_THD_CURRENT_DB},
    {&mariadb.user, SYMBOL_THD_PRIV_USER},
    {&mariadb.host, SYMBOL_THD_PRIV_HOST},
    {&mariadb.start_time, SYMBOL_THD_START_UTIME},
    {&mariadb.query_id, SYMBOL_THD_QUERY_ID},
    {&mariadb.isolation, SYMBOL_THD_TX_ISOLATION},
    {&mariadb.options, SYMBOL_THD_TEST_OPTIONS},
    {&mariadb.moves_tablespace, SYMBOL_THD_TABLESPACE_OP},
    {&mariadb.only_reads, SYMBOL_THD_TX_IS_READ_ONLY},
    {&mariadb.replicates, SYMBOL_WSREP_IS_ON_IN_SESSION},
    {&mariadb.is_replica, SYMBOL_THD_IS_SLAVE},
    {&mariadb.is_local, SYMBOL_WSREP_THD_IS_LOCAL},
    {&mariadb.is_applier, SYMBOL_WSREP_THD_IS_APPLYING},
    {&mariadb.is_isolated, SYMBOL_WSREP_THD_IS_TOI},
    {&mariadb.transaction, SYMBOL_WSREP_THD_TRANSACTION_ID},
    {&mariadb.has_sent_fragments, SYMBOL_WSREP_THD_IS_SR},
    {&mariadb.has_cached_rows, SYMBOL_TRANS_HAS_UPDATED_TRANS_TABLE},
    {&mariadb.abort_transaction, SYMBOL_WSREP_THD_SELF_ABORT},
    {&mariadb.lock_session, SYMBOL_WSREP_THD_LOCK},
    {&mariadb.unlock_session, SYMBOL_WSREP_THD_UNLOCK},
    {&mariadb.raise_error, SYMBOL_MY_PRINTF_ERROR},
    {&mariadb.warn, SYMBOL_MARIADB_PUSH_WARNING},
    {&mariadb.kill_error, SYMBOL_THD_KILLED_ERRNO},
    {&mariadb.forget_kill, SYMBOL_THD_RESET_KILLED},
    {&mariadb.time_out, SYMBOL_THD_KILL_TIMEOUT},
    {&mariadb.end_timer, SYMBOL_THR_TIMER_END},
    {&mariadb.add_error_handler, SYMBOL_PUSH_INTERNAL_HANDLER},
    {&mariadb.remove_error_handler, SYMBOL_POP_INTERNAL_HANDLER},
    {&mariadb.lacks_privilege, SYMBOL_CHECK_GLOBAL_ACCESS},
    {&mariadb.lacks_on_database, SYMBOL_MARIADB_CHECK_ACCESS},
    {&mariadb.definer, SYMBOL_CREATE_DEFAULT_DEFINER},
    {&mariadb.creates_users_safely, SYMBOL_OPT_SAFE_USER_CREATE},
    {&mariadb.has_temporary_tables, SYMBOL_THD_HAS_TEMPORARY_TABLES},
    {&mariadb.temporary_table, SYMBOL_THD_FIND_TEMPORARY_SHARE},
    {&mariadb.engine, SYMBOL_MARIADB_ENGINE_BY_NAME},
    {&mariadb.lacks_on_routine, SYMBOL_MARIADB_CHECK_ROUTINE_ACCESS},
    {&mariadb.refuses_definer, SYMBOL_SP_PROCESS_DEFINER},
    {&mariadb.use_database, SYMBOL_MYSQL_CHANGE_DB},
    {&mariadb.isolate, SYMBOL_WSREP_TO_ISOLATION_BEGIN},
    {&mariadb.log_statement, SYMBOL_THD_BINLOG_QUERY},
    {&mariadb.has_no_binary_log, SYMBOL_WSREP_EMULATE_BIN_LOG},
    {&mariadb.variable, SYMBOL_INTERN_FIND_SYS_VAR},
    {&mariadb.all_variables, SYMBOL_ENUMERATE_SYS_VARS},
    {&mariadb.variables_version, SYMBOL_SYSTEM_VARIABLE_HASH_VERSION},
    {&mariadb.variables_lock, SYMBOL_LOCK_SYSTEM_VARIABLES_HASH},
    {&mariadb.values_mutex, SYMBOL_LOCK_GLOBAL_SYSTEM_VARIABLES},
    {&mariadb.show, SYMBOL_GET_ONE_VARIABLE},
    {&mariadb.lock_for_reading, SYMBOL_RW_PR_RDLOCK},
    {&mariadb.unlock, SYMBOL_RW_PR_UNLOCK},
    {&mariadb.charset_number, SYMBOL_GET_CHARSET_NUMBER},
    {&mariadb.collation_number, SYMBOL_GET_COLLATION_NUMBER},
    {&mariadb.text_of, SYMBOL_SYS_VAR_SHOWN_VALUE},
    {&mariadb.number_of, SYMBOL_SYS_VAR_VAL_INT},
    {&mariadb.session_value, SYMBOL_SYS_VAR_SESSION_VALUE},
    {&mariadb.global_value, SYMBOL_SYS_VAR_GLOBAL_VALUE},
    {&mariadb.plugin_value, SYMBOL_SYS_VAR_PLUGIN_VALUE},
    {&mariadb.file_of, SYMBOL_BUILD_TABLE_FILENAME},
    {&mariadb.filter_of, SYMBOL_GET_RPL_FILTER},
    {&mariadb.passes, SYMBOL_RPL_FILTER_DB_OK},
    {&mariadb.set_wanted_databases, SYMBOL_RPL_FILTER_SET_DO_DB},
    {&mariadb.set_ignored_databases, SYMBOL_RPL_FILTER_SET_IGNORE_DB},
    {&mariadb.close_unused_tables, SYMBOL_TC_PURGE},
    {&mariadb.procedures, SYMBOL_SP_HANDLER_PROCEDURE},
    {&mariadb.functions, SYMBOL_SP_HANDLER_FUNCTION},
    {&mariadb.packages, SYMBOL_SP_HANDLER_PACKAGE_SPEC},
    {&mariadb.package_bodies, SYMBOL_SP_HANDLER_PACKAGE_BODY},
    {&mariadb.system_time_zone, SYMBOL_SYSTEM_TIME_ZONE},
    {&mariadb.binlog_filter, SYMBOL_BINLOG_FILTER},
    {&mariadb.wsrep_mode, SYMBOL_WSREP_MODE},
    {&mariadb.next_query_id, SYMBOL_GLOBAL_QUERY_ID},
    {&mariadb.commands, SYMBOL_COM_STATUS_VARS},
};

// The numbers of commands change between series. Their counters stand in the order of those numbers, and SELECT has the number 0.
static void name_commands(void) {
    uintptr_t first = 0;
    for (const struct server_counter *counter = mariadb.commands; counter->name; counter++) {
        first = strcmp(counter->name, "select") == 0 ? (uintptr_t)counter->value : first;
    }
    for (const struct server_counter *counter = mariadb.commands; counter->name; counter++) {
        const uintptr_t number = ((uintptr_t)counter->value - first) / sizeof(long);
        if (number < COMMANDS_MAX) {
            command_names[number] = counter->name;
        }
    }
}

// Some of MariaDB's own tests expect the nodes to differ, and set their own provider options. The variable is for them.
static void find(void) {
    is_found = server_is_mariadb() && !protection_is_off(PROTECTION_GUARD) && !getenv("CARILLON_TEST_WITHOUT_GUARD");
    for (size_t i = 0; is_found && i < sizeof symbols / sizeof symbols[0]; i++) {
        is_found = symbol_bind(symbols[i].place, symbols[i].symbol);
    }
    if (is_found && !own_kill_prepare()) {
        protection_turn_off(PROTECTION_GUARD);
        is_found = false;
    }
    if (is_found) {
        name_commands();
    }
}

bool mariadb_find(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, find);
    return is_found;
}

bool mariadb_runs(const void *session, const char *names) {
    const char *name = command_names[(unsigned)mariadb.sql_command(session) % COMMANDS_MAX];
    return name && token_is((struct token){TOKEN_WORD, name, strlen(name)}, names);
}

struct statement mariadb_statement(void *session) {
    const struct server_string *text = mariadb.text(session);
    return statement_without_settings((struct statement){text->at ? text->at : "", text->at ? text->length : 0, 0, VERSION_OF_MARIADB});
}

// The process list reads the text under this lock.
void mariadb_set_text(void *session, struct server_string text) {
    mariadb.lock_session(session);
    *(struct server_string *)mariadb.text(session) = text;
    mariadb.unlock_session(session);
}

unsigned mariadb_client_charset(void *session) {
    return mariadb.charset_number(mariadb_text_of(mariadb_variable("character_set_client"), session, SCOPE_SESSION), PRIMARY_COLLATION, 0);
}

// The server's table of variables needs a lock while a plugin is installed, so each name is looked up only once.
void *mariadb_variable(const char *name) {
    static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    static struct {
        const char *name;
        void *variable;
    } known[VARIABLES_MAX];
    pthread_mutex_lock(&lock);
    size_t i = 0;
    while (i < VARIABLES_MAX - 1 && known[i].variable && strcmp(known[i].name, name) != 0) {
        i++;
    }
    if (!known[i].variable || i == VARIABLES_MAX - 1) {
        known[i].name = name;
        known[i].variable = mariadb.variable(name, strlen(name));
    }
    void *variable = known[i].variable;
    pthread_mutex_unlock(&lock);
    return variable;
}

const char *mariadb_text_of(void *variable, void *session, int scope) {
    const char *text = mariadb.text_of(variable, session, scope, &no_base);
    return text ? text : "";
}

long long mariadb_number_of(void *variable, void *session, int scope) {
    bool is_null = false;
    return mariadb.number_of(variable, &is_null, session, scope, &no_base);
}

bool mariadb_is_on(const char *name, void *session) {
    void *variable = mariadb_variable(name);
    return variable && mariadb_number_of(variable, session, SCOPE_GLOBAL);
}

unsigned long *mariadb_choice_of(void *variable, void *session) { return mariadb.session_value(variable, session, &no_base); }

static bool handles_all(void) { return true; }

// The server calls only the last of a handler's methods. The first two are its destructors.
void mariadb_mute(void *session, struct muting *muting) {
    static bool (*const methods[])(void) = {handles_all, handles_all, handles_all};
    *muting = (struct muting){.methods = methods};
    mariadb.add_error_handler(session, muting);
}

void mariadb_unmute(void *session) { mariadb.remove_error_handler(session); }

// A definer begins with its name. The definer for the session's user shows that this server agrees.
const char *mariadb_active_role(void *session) {
    size_t length = 0;
    const char *user = mariadb.user(session, &length);
    const struct server_string *definer = mariadb.definer(session, false);
    if (!definer || definer->at != user || definer->length != length) {
        return "";
    }
    struct muting muting;
    mariadb_mute(session, &muting);
    definer = mariadb.definer(session, true);
    mariadb_unmute(session);
    return definer ? definer->at : "";
}

bool mariadb_has_temporary_table(void *session, const char *database, const char *table) {
    struct text key = {0};
    names_add(&key, database, table);
    const bool has = key.failed || mariadb.temporary_table(session, key.at, (unsigned)key.length);
    text_free(&key);
    return has;
}

// The server reports a failure of its log itself.
void mariadb_log_at_once(void *session, struct server_string statement) {
    if (!*mariadb.has_no_binary_log && mariadb.options(session, OPTION_BINARY_LOG)) {
        mariadb.log_statement(session, LOGGED_AS_TEXT, statement.at, statement.length, false, true, false, 0);
    }
}

void mariadb_run_on_all_nodes(void *session, const char *database, const char *table) {
    if (mariadb.isolate(session, database, table, NULL, NULL, NULL, NULL) != 0) {
        own_kill(session, KILL_QUERY, 0, NULL);
    }
}
