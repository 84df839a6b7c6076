// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "event_status.h"

#include "base/text.h"
#include "mariadb/local_query.h"
#include "write_set/mixed.h"

#include <string.h>

enum { ER_UNKNOWN_ERROR = 1105, ER_LOCK_DEADLOCK = 1213, ER_EVENT_DOES_NOT_EXIST = 1539, ER_SCHEMA_READ_ONLY = 3989 };
enum { FIELD_EVENT, FIELD_STATEMENT, FIELD_TIME, FIELD_CHARSET, FIELD_COLLATION, FIELDS };
enum { TRIES_BESIDE_OTHER_DDL = 10 };

#define EVENTS_OF_MARIADB                                                                                                                  \
    "SELECT db, name, CONVERT(definer USING utf8mb4) AS definer, status, execute_at, ends, UNIX_TIMESTAMP(modified) AS altered, "          \
    "UNIX_TIMESTAMP(last_executed) AS executed, character_set_client, collation_connection FROM mysql.event"
#define EVENTS_OF_MYSQL                                                                                                                    \
    "SELECT event_schema AS db, event_name AS name, definer, status, execute_at, ends, UNIX_TIMESTAMP(last_altered) AS altered, "          \
    "UNIX_TIMESTAMP(CONVERT_TZ(last_executed, time_zone, '+00:00')) AS executed, character_set_client, collation_connection "              \
    "FROM information_schema.events"
#define NAME(value) "'`', REPLACE(" value ", '`', '``'), '`'"
#define HOST "SUBSTRING_INDEX(definer, '@', -1)"
// A role of MariaDB has no host.
#define USER "LEFT(definer, CHAR_LENGTH(definer) - CHAR_LENGTH(" HOST ") - 1)"
#define DEFINER NAME(USER) ", IF(" HOST " = '', '', CONCAT('@', " NAME(HOST) "))"
#define EVENT NAME("db") ", '.', " NAME("name")
#define ALTERATION(status) "'ALTER DEFINER = ', " DEFINER ", ' EVENT ', " EVENT ", ' " status "'"
// The writer plans an event's next run anew from the time of its ALTER EVENT on. From a time that has passed it would repeat a run.
#define NEXT_SECOND "'UNIX_TIMESTAMP(SYSDATE()) + 1'"

// The servers count the runs of an event in its own time zone, by months or by seconds. A scheduler may start in the next second.
#define SOON "CONVERT_TZ(UTC_TIMESTAMP() + INTERVAL 1 SECOND, '+00:00', time_zone)"
#define BY(unit) "WHEN '" #unit "' THEN '2000-01-01' + INTERVAL REPLACE(interval_value, '''', '') " #unit " "
#define AFTER_ONE_INTERVAL                                                                                                                 \
    "CASE interval_field " BY(YEAR) BY(QUARTER) BY(YEAR_MONTH) BY(MONTH) BY(WEEK) BY(DAY) BY(DAY_HOUR) BY(DAY_MINUTE) BY(DAY_SECOND)       \
    BY(HOUR) BY(HOUR_MINUTE) BY(HOUR_SECOND) BY(MINUTE) BY(MINUTE_SECOND) BY(SECOND) "END"
#define STEP(unit) "TIMESTAMPDIFF(" unit ", '2000-01-01', " AFTER_ONE_INTERVAL ")"
#define NEXT_RUN(unit) "starts + INTERVAL (TIMESTAMPDIFF(" unit ", starts, " SOON ") DIV " STEP(unit) " + 1) * " STEP(unit) " " unit
#define HAS_ENDED(completion)                                                                                                              \
    "(db, name) IN (SELECT event_schema, event_name FROM information_schema.events WHERE status = 'ENABLED' AND starts <= " SOON           \
    " AND on_completion LIKE '" completion "' AND ends < IF(interval_field IN ('YEAR', 'QUARTER', 'YEAR_MONTH', 'MONTH'), "                \
    NEXT_RUN("MONTH") ", " NEXT_RUN("SECOND") "))"

struct repetition {
    struct provider *provider;
    const char *action; // for the log
    const char *statement, *condition, *time;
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

static unsigned send_statement(const struct server_reader *client, const char *statement) {
    struct text none = {0};
    unsigned error = ER_LOCK_DEADLOCK;
    for (int tries = 0; error == ER_LOCK_DEADLOCK && tries < TRIES_BESIDE_OTHER_DDL; tries++) {
        error = run(client, &none, "%s", statement);
    }
    return error;
}

// ALTER EVENT also stores the session's account, time and character sets. The body would be misread in another character set.
static unsigned alter(const struct server_reader *client, const char *const *fields) {
    struct text converted = {0};
    unsigned error = run(client, &converted, "SELECT CAST(CONVERT(_utf8mb4 x'%s' USING %s) AS BINARY)", fields[FIELD_STATEMENT],
                         fields[FIELD_CHARSET]);
    struct text none = {0};
    error = error ? error : run(client, &none, "SET timestamp = %s, character_set_client = '%s', collation_connection = '%s'",
                                fields[FIELD_TIME], fields[FIELD_CHARSET], fields[FIELD_COLLATION]);
    error = error ? error : send_statement(client, converted.at);
    text_free(&converted);
    return error == ER_EVENT_DOES_NOT_EXIST ? 0 : error;
}

static void repeat(const struct server_reader *client, void *context) {
    struct repetition *it = context;
    struct text rows = {0};
    unsigned error = run(client, &rows, "SET time_zone = '+00:00', lock_wait_timeout = 10, sql_select_limit = 1 << 62, "
                         "sql_big_selects = 1%s", client->is_mariadb ? ", sql_log_bin = 1, wsrep_on = 1" : "");
    error = error ? error
                  : run(client, &rows, "SELECT CONCAT(" EVENT "), HEX(CONVERT(CONCAT(%s) USING utf8mb4)), %s, character_set_client, "
                        "collation_connection FROM (%s) AS events WHERE %s",
                        it->statement, it->time, client->is_mariadb ? EVENTS_OF_MARIADB : EVENTS_OF_MYSQL, it->condition);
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
            provider_log(it->provider, WSREP_LOG_WARN, "The other nodes are not told the status of events yet: error %u in the try "
                         "to %s %s", own_error, it->action, fields[FIELD_EVENT]);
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

bool event_status_repeat_enabled(struct provider *p, time_t altered_after) {
    struct text condition = {0};
    text_format(&condition, "status = 'ENABLED' AND altered > %lld AND NOT (%s)", (long long)altered_after, HAS_ENDED("%"));
    const bool is_told =
        !condition.failed && repeat_alone((struct repetition){p, "enable", ALTERATION("ENABLE"), condition.at, NEXT_SECOND, false});
    text_free(&condition);
    return is_told;
}

// The later time marks the event as told.
void event_status_repeat_completed(struct provider *p) {
    (void)repeat_alone((struct repetition){p, "disable", ALTERATION("DISABLE"),
                                           "status = 'DISABLED' AND COALESCE(execute_at, ends) IS NOT NULL AND altered <= executed",
                                           "executed + 1", false});
}

void event_status_complete_ended(struct provider *p) {
    (void)repeat_alone((struct repetition){p, "disable", ALTERATION("DISABLE"), HAS_ENDED("PRESERVE"), NEXT_SECOND, false});
    (void)repeat_alone((struct repetition){p, "drop", "'DROP EVENT ', " EVENT, HAS_ENDED("NOT PRESERVE"), NEXT_SECOND, false});
}
