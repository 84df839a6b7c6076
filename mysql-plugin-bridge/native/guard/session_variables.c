// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "session_variables.h"

#include "base/symbols.h"
#include "mariadb/local_query.h"
#include "server.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

enum { CHANNEL_PAUSE_NS = 1000 * 1000 };
enum { SHOWN_BYTES = 1024 + 1 }; // as the server's own buffer for the value of a variable

// The exceptions are parts of a regular expression for the beginning of a name. Variables that SET STATEMENT does not take stay behind,
// too, and so do those without a global value, which are the state of one connection.
#define IN_THE_EVENT                                                                                                                       \
    "sql_mode|character_set_|collation_|auto_increment_|lc_time_names|(foreign_key|unique|check_constraint)_checks|sql_auto_is_null|"      \
    "explicit_defaults_for_timestamp|sql_if_exists|system_versioning_insert_history|server_id|gtid_|"
#define IN_NOTES "old$|old_mode|innodb_ft_user_stopword_table|max_allowed_packet|"
// With these a statement could fail on one node alone.
#define LIMITS ".*timeout|max_statement_time|max_session_mem_used|max_tmp_.*space|max_join_size|sql_big_selects|low_priority_updates|"
#define OF_THE_NODE "wsrep_|binlog_|log_|sql_log_|sql_slave_|max_relay_log|.*tmpdir|.*debug|.*_password$|.*secret|"
#define OF_THE_CONNECTION "net_|session_track_|tx_|transaction_|completion_type|query_cache_|redirect_url|system_versioning_asof|"
// A plan changes no result, and each version has other choices.
#define PLANS "optimizer_"

// Each variable is tried with its own value. A line of the result has the first letter of a type, and a name.
static const char QUESTION[] =
    "BEGIN NOT ATOMIC SET @travelling = ''; "
    "FOR v IN (SELECT LOWER(variable_name) AS name, variable_type AS type FROM information_schema.system_variables "
    "WHERE variable_scope = 'SESSION' AND read_only = 'NO' "
    "AND LOWER(variable_name) NOT RLIKE '^(" IN_THE_EVENT IN_NOTES LIMITS OF_THE_NODE OF_THE_CONNECTION PLANS ")' ORDER BY 1 LIMIT 10000) "
    "DO BEGIN DECLARE EXIT HANDLER FOR SQLEXCEPTION DO 0; "
    "EXECUTE IMMEDIATE CONCAT('SET STATEMENT ', v.name, ' = @@', v.name, ' FOR DO 0'); "
    "SET @travelling = CONCAT(@travelling, LEFT(v.type, 1), v.name, '\\n'); END; END FOR; END";
enum type { TYPE_BOOLEAN = 'B', TYPE_SET = 'S', TYPE_FLAGSET = 'F', TYPE_ENUM = 'E', TYPE_VARCHAR = 'V' };

static pthread_mutex_t known_mutex = PTHREAD_MUTEX_INITIALIZER;
static struct {
    struct text lines;
    unsigned long long version; // of the server's table of variables, which a plugin changes
    int shown_type;             // the server's number for a system variable in a SHOW_VAR
} known;

// Appliers run before a starting server has made its default channel as a replica, and until then the question would crash that server.
// The end of the start is too late: a write in the init file waits for the appliers. A server that cannot make the channel exits.
static void await_default_channel(void) {
    void *_Atomic const *channel = symbol_address(SYMBOL_ACTIVE_MI);
    while (!*channel) {
        nanosleep(&(struct timespec){.tv_nsec = CHANNEL_PAUSE_NS}, NULL);
    }
}

// The caller holds the mutex.
static bool know_variables(void *session) {
    const unsigned long long version = mariadb.variables_version();
    if (known.lines.length > 0 && known.version == version) {
        return true;
    }
    await_default_channel();
    mariadb.lock_for_reading(mariadb.variables_lock);
    const struct server_counter *all = mariadb.all_variables(session, false, SCOPE_SESSION);
    mariadb.unlock(mariadb.variables_lock);
    text_free(&known.lines);
    if (!all || !local_query_after(QUESTION, "SELECT @travelling", &known.lines) || known.lines.failed) {
        text_free(&known.lines);
        return false;
    }
    known.version = version;
    known.shown_type = all->type;
    return known.lines.length > 0;
}

// Without an introducer a string would have the client's collation_connection, and the server reads no time zone in UTF-16. An empty one
// is NULL in some values of sql_mode.
static void add_literal(enum type type, struct server_string value, struct text *to) {
    bool is_number = true;
    bool is_plain = true;
    for (size_t i = 0; i < value.length; i++) {
        is_number &= strchr("0123456789.-", value.at[i]) != NULL;
        is_plain &= value.at[i] > ' ' && value.at[i] < '{' && !strchr("'\\", value.at[i]);
    }
    if (value.length == 0) {
        text_format(to, type == TYPE_SET || type == TYPE_FLAGSET ? "0" : "NULL");
    } else if (is_number && type != TYPE_ENUM && type != TYPE_VARCHAR) {
        text_add(to, value.at, value.length);
    } else if (type == TYPE_BOOLEAN) {
        text_add(to, value.length == strlen("ON") ? "1" : "0", 1);
    } else if (is_plain) {
        text_format(to, "_latin1'%.*s'", (int)value.length, value.at);
    } else {
        text_format(to, "X'");
        for (size_t i = 0; i < value.length; i++) {
            text_format(to, "%02x", (unsigned char)value.at[i]);
        }
        text_format(to, "'");
    }
}

static void add_variable(void *session, enum type type, struct server_string name, struct text *to) {
    const struct server_counter shown = {name.at, mariadb.variable(name.at, name.length), known.shown_type};
    if (!shown.value) { // its plugin has just been uninstalled
        return;
    }
    char room[SHOWN_BYTES];
    const void *charset = NULL;
    struct server_string value = {0};
    value.at = mariadb.show(session, &shown, SCOPE_SESSION, shown.type, NULL, &charset, room, &value.length);
    text_add(to, " ", 1);
    text_add(to, name.at, name.length);
    text_add(to, "=", 1);
    add_literal(type, value, to);
    text_add(to, ",", 1);
}

// The server shows a value only under this mutex, which some variables release for a moment. That of a debug build is of another type.
static void lock_values(void) {
    if (!server_is_debug_build()) {
        pthread_mutex_lock(mariadb.values_mutex);
    }
}

static void unlock_values(void) {
    if (!server_is_debug_build()) {
        pthread_mutex_unlock(mariadb.values_mutex);
    }
}

void session_variables_add(void *session, struct text *to) {
    pthread_mutex_lock(&known_mutex);
    if (know_variables(session)) {
        mariadb.lock_for_reading(mariadb.variables_lock);
        lock_values();
        for (const char *line = known.lines.at, *end; (end = strchr(line, '\n')); line = end + 1) {
            add_variable(session, (enum type)line[0], (struct server_string){line + 1, (size_t)(end - line - 1)}, to);
        }
        unlock_values();
        mariadb.unlock(mariadb.variables_lock);
    } else {
        to->failed = true;
    }
    pthread_mutex_unlock(&known_mutex);
}

// Only the strict mode refuses a number beyond this server's bounds, and the statement may have that mode.
bool session_variables_are_accepted(const char *assignments) {
    struct text trial = {0};
    struct text answer = {0};
    text_format(&trial, "SET STATEMENT %s FOR DO 0", assignments);
    const bool are_accepted = !trial.failed && local_query_after("SET sql_mode = STRICT_ALL_TABLES", trial.at, &answer);
    text_free(&trial);
    text_free(&answer);
    return are_accepted;
}
