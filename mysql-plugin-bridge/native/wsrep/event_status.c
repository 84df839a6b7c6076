// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "event_status.h"

#include "base/text.h"
#include "mariadb/local_query.h"
#include "write_set/mixed.h"

#include <string.h>

enum { ER_UNKNOWN_ERROR = 1105, ER_EVENT_DOES_NOT_EXIST = 1539, ER_SCHEMA_READ_ONLY = 3989 };
enum { FIELD_EVENT, FIELD_STATEMENT, FIELD_TIME, FIELD_CHARSET, FIELD_COLLATION, FIELDS };

#define EVENTS_OF_MARIADB                                                                                                                  \
    "SELECT db, name, CONVERT(definer USING utf8mb4) AS definer, status, execute_at, UNIX_TIMESTAMP(modified) AS altered, "                \
    "UNIX_TIMESTAMP(last_executed) AS executed, character_set_client, collation_connection FROM mysql.event"
#define EVENTS_OF_MYSQL                                                                                                                    \
    "SELECT event_schema AS db, event_name AS name, definer, status, execute_at, UNIX_TIMESTAMP(last_altered) AS altered, "                \
    "UNIX_TIMESTAMP(CONVERT_TZ(last_executed, time_zone, '+00:00')) AS executed, character_set_client, collation_connection "              \
    "FROM information_schema.events"
#define NAME(value) "'`', REPLACE(" value ", '`', '``'), '`'"
#define HOST "SUBSTRING_INDEX(definer, '@', -1)"
// A role of MariaDB has no host.
#define USER "LEFT(definer, CHAR_LENGTH(definer) - CHAR_LENGTH(" HOST ") - 1)"
#define DEFINER NAME(USER) ", IF(" HOST " = '', '', CONCAT('@', " NAME(HOST) "))"
#define EVENT NAME("db") ", '.', " NAME("name")

struct repetition {
    struct provider *provider;
    const char *status, *condition, *time;
    bool has_succeeded;
};

struct adapter {
    client_work *work;
    void *context;
};

static void run_as_client_of_mariadb(void *session, void *context) {
    const struct adapter *adapter = context;
    adapter->work(&(struct server_reader){.select = local_query_run, .session = session, .is_mariadb = true}, adapter->context);
}

bool event_status_in_session(client_work *work, void *context) {
    return has_plugin() ? plugin_traits.run_as_client(work, context)
                        : local_query_session(run_as_client_of_mariadb, &(struct adapter){work, context});
}

static void keep_fields(void *context, const char *const *fields) {
    for (size_t i = 0; i < FIELDS; i++) {
        text_add(context, fields[i], strlen(fields[i]) + 1);
    }
}

static unsigned __attribute__((format(printf, 3, 4))) run(const struct server_reader *client, struct text *rows, const char *format, ...) {
    struct text statement = {0};
    va_list arguments;
    va_start(arguments, format);
    text_vformat(&statement, format, arguments);
    va_end(arguments);
    const unsigned error = statement.failed ? ER_UNKNOWN_ERROR : client->select(client->session, statement.at, keep_fields, rows);
    text_free(&statement);
    return !error && rows->failed ? ER_UNKNOWN_ERROR : error;
}

// ALTER EVENT also stores the session's account, time and character sets. The body would be misread in another character set.
static unsigned alter(const struct server_reader *client, const char *const *fields) {
    struct text converted = {0};
    unsigned error = run(client, &converted, "SELECT CAST(CONVERT(_utf8mb4 x'%s' USING %s) AS BINARY)", fields[FIELD_STATEMENT],
                         fields[FIELD_CHARSET]);
    struct text none = {0};
    error = error ? error : run(client, &none, "SET timestamp = %s, character_set_client = '%s', collation_connection = '%s'",
                                fields[FIELD_TIME], fields[FIELD_CHARSET], fields[FIELD_COLLATION]);
    error = error ? error : run(client, &none, "%s", converted.at);
    text_free(&converted);
    return error == ER_EVENT_DOES_NOT_EXIST ? 0 : error;
}

static void repeat(const struct server_reader *client, void *context) {
    struct repetition *it = context;
    struct text rows = {0};
    unsigned error = run(client, &rows, "SET time_zone = '+00:00', lock_wait_timeout = 10, sql_select_limit = 1 << 62, "
                         "sql_big_selects = 1%s", client->is_mariadb ? ", sql_log_bin = 1, wsrep_on = 1" : "");
    error = error ? error
                  : run(client, &rows, "SELECT CONCAT(" EVENT "), HEX(CONVERT(CONCAT('ALTER DEFINER = ', " DEFINER ", ' EVENT ', " EVENT
                        ", ' %s') USING utf8mb4)), %s, character_set_client, collation_connection FROM (%s) AS events WHERE %s",
                        it->status, it->time, client->is_mariadb ? EVENTS_OF_MARIADB : EVENTS_OF_MYSQL, it->condition);
    it->has_succeeded = !error;
    if (error) {
        provider_log(it->provider, WSREP_LOG_WARN, "The other nodes are not told the status of events yet: error %u", error);
    }
    for (size_t at = 0; !error && at < rows.length;) {
        const char *fields[FIELDS];
        for (size_t i = 0; i < FIELDS; i++) {
            fields[i] = rows.at + at;
            at += strlen(fields[i]) + 1;
        }
        const unsigned own_error = alter(client, fields);
        if (own_error) {
            it->has_succeeded &= own_error == ER_SCHEMA_READ_ONLY && !client->is_mariadb; // no later try would do better
            provider_log(it->provider, WSREP_LOG_WARN, "The other nodes are not told the status of events yet: error %u in "
                         "ALTER EVENT %s %s", own_error, fields[FIELD_EVENT], it->status);
        }
    }
    text_free(&rows);
}

// A group with both kinds of server takes no DDL, and its kinds share no events. The lock is held while the statements are sent, since
// another thread may be sending the one that this thread's run must wait for.
static bool repeat_alone(struct repetition it) {
    static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    pthread_mutex_lock(&lock);
    const bool has_run = !it.provider->mixed->is_on && event_status_in_session(repeat, &it);
    pthread_mutex_unlock(&lock);
    return has_run && it.has_succeeded;
}

bool event_status_repeat_enabled(struct provider *p) {
    return repeat_alone((struct repetition){p, "ENABLE", "status = 'ENABLED'", "altered", false});
}

// The later time marks the event as told.
void event_status_repeat_completed(struct provider *p) {
    (void)repeat_alone((struct repetition){p, "DISABLE", "status = 'DISABLED' AND execute_at IS NOT NULL AND altered <= executed",
                                           "executed + 1", false});
}
