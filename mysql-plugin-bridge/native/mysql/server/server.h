// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server that has loaded the plugin: its functions, its error log, and errors for its clients.
#ifndef CARILLON_MYSQL_SERVER_H
#define CARILLON_MYSQL_SERVER_H

#include "base/wsrep_abi.h"
#include "server_abi.h"

// Versions that describe a transaction alike. A wrong offset would crash the server, so a series is added with its binary at hand.
struct series {
    int first;
    int last;
    size_t gtid;
    size_t caches;
};

// The server's own system variables that the plugin reads in place. Those of an evaluation take 64 bits each.
enum server_variable {
    VARIABLE_TIME_ZONE,
    VARIABLE_SQL_MODE,
    VARIABLE_LOCALE,
    VARIABLE_DIVISION_DIGITS,
    VARIABLE_WEEK_FORMAT,
    VARIABLE_ENCRYPTION_MODE,
    VARIABLE_PACKET_LIMIT, // a function whose result would be longer returns NULL
    EVALUATION_VARIABLES,
    VARIABLE_CONNECTION_COLLATION = EVALUATION_VARIABLES, // a pointer
    VARIABLE_DEFAULT_ENGINE,                              // a pointer
    VARIABLE_PARTIAL_REVOKES,                             // these are flags
    VARIABLE_GENERATES_KEYS,                              // from 8.0.30 on
    VARIABLE_EXPLICIT_TIMESTAMPS,
    VARIABLE_VERBOSE_DEFINITIONS,
    VARIABLE_SKIPS_REPLICA_START,
    VARIABLE_LOGS_STATEMENT_TEXTS,
    VARIABLE_GRANTS_TO_CREATORS,
    VARIABLE_LOGS_CHANGES,
    VARIABLE_COMPRESSES_LOG,
    VARIABLE_PASSWORD_HISTORY, // these take 32 bits
    VARIABLE_PASSWORD_REUSE_DAYS,
    VARIABLE_CONNECTION_LIMIT, // these take 64 bits
    VARIABLE_CACHE_LIMIT,
    VARIABLE_STATEMENT_CACHE_LIMIT,
    VARIABLE_PARSER_LIMIT,
    VARIABLE_LOG_FORMAT,
    VARIABLE_ROW_IMAGE,
    VARIABLE_VALUE_OPTIONS,
    VARIABLE_OPTIONS,     // a variable that is one of the bits OPTION_*, and has the place of all
    VARIABLE_ERROR_COUNT, // these are computed
    VARIABLE_WARNING_COUNT,
    VARIABLE_INSERT_ID,
    VARIABLE_GTID_NEXT,
    SERVER_VARIABLES
};

typedef void error_handler(unsigned error, const char *message, int flags);

struct server {
    void *plugin;
    const char *version_text;
    int version; // 80033
    const struct series *series;
    const bool *has_started;
    const unsigned *folds_names;
    const unsigned *port;
    const char *uuid;
    const struct server_text *command_names;
    unsigned *command_flags;
    void *variables[SERVER_VARIABLES];

    const struct outcome_service *outcome;
    const struct session_service *session;
    const struct session_info_service *session_info;
    const struct security_service *security;
    const struct command_service *command;

    int (*observe_transactions)(struct transaction_observer *, void *plugin);
    int (*ignore_transactions)(struct transaction_observer *, void *plugin);
    int (*observe_state)(struct state_observer *, void *plugin);
    int (*ignore_state)(struct state_observer *, void *plugin);
    int (*observe_receivers)(struct receiver_observer *, void *plugin);
    int (*ignore_receivers)(struct receiver_observer *, void *plugin);
    void (*shut_down)(void);
    void (*raise)(unsigned error, const char *format, int flags, ...);
    void (*warn)(THD *, int severity, unsigned error, const char *message);
    error_handler *_Atomic *error_handler;
    int (*is_skipped_error)(int error); // by replica_skip_errors
    void (*skip_grants)(void *context, const char *user, const char *host);
    struct grant (*has_grant)(void *context, const char *dynamic_privilege, size_t length);

    const unsigned *connection_instrument;
    void *(*new_instrumented)(unsigned instrument, unsigned number, const void *identity, unsigned long long session_id);
    void (*set_instrumented)(void *instrumented);
    void (*end_instrumented)(void);

    THD *(*current_thread)(void);
    unsigned long (*thread_id)(const THD *);
    bool (*set_database)(THD *, const struct server_text *name); // true: memory ran out
    void **(*innodb_transaction)(THD *);
    void (*release_read_locks)(void *prepared_transaction, bool only_gaps);
    bool (*has_transaction)(THD *); // an engine has taken part
    int (*is_killed)(const THD *);
    int (*is_replica_thread)(const THD *);
    bool (*await_source_order)(THD *); // of a worker with replica_preserve_commit_order. True: it has an error
    int (*binlog_format)(const THD *);
    int (*isolation)(const THD *);
    long long (*options)(const THD *, long long mask);
    void (*roll_back_all)(THD *, int all);
    void *(*allocate)(THD *, size_t); // until the statement ends
    const void *(*default_engine)(THD *);
    const void *(*find_temporary)(THD *, const char *database, const char *table);
    void (*remove_open_table)(THD *, int how, const char *database, const char *table, bool has_cache_lock);
    void (*close_tables)(THD *); // and releases the locks of the statement. It may be NULL
    const char *(*engine_name)(const void *engine);
    const void *(*engine_of_type)(THD *, int type);
    char *(*engine_data)(const THD *, const void *engine);
    struct server_text (*query)(THD *); // as the client has sent it
    int (*command_of)(const THD *);
    // A server has one of these two. Where both are NULL, routines can be created only with automatic_sp_privileges=OFF.
    bool (*lacks_routine_access)(THD *, unsigned long access, const char *database, const char *name, bool is_procedure, bool is_quiet);
    bool (*lacks_access_by_type)(THD *, unsigned access, const char *database, const char *name, enum routine_type, bool is_quiet);

    void *(*find_variable)(const char *name, size_t length);
    const void *(*session_place)(void *variable, THD *);
    const void *(*global_place)(void *variable);
    // The last two arguments are the name of a key cache, which is none.
    const void *(*computed_value)(void *variable, THD *, int scope, size_t, const char *);
    void *const *system_zone_functions;
    void *system_zone_name;
    size_t zone_name_slot; // among the virtual functions of any time zone

    int (*open_caches)(THD *); // of the binary log, with the limits of that moment; not 0: it has failed
    void *const *cache_functions; // the virtual functions of the class that the next three belong to
    unsigned long long (*cache_length)(const void *storage);
    bool (*cache_begin)(void *storage, unsigned char **at, unsigned long long *length);
    bool (*cache_next)(void *storage, unsigned char **at, unsigned long long *length);

    const CHARSET *(*charset)(unsigned collation, int flags);
    const CHARSET *(*client_charset)(THD *);
    void (*to_lower)(char *name);
    size_t (*convert)(char *to, size_t room, const CHARSET *to_charset, const char *from, size_t length, const CHARSET *from_charset,
                      unsigned *errors);
};

extern struct server server;

// Fills in all but the services. False: the plugin cannot work in this server, and the log says why.
bool server_bind(void *plugin);
// NULL: the plugin does not know that version.
const struct series *server_series(const char *version_text, int *version);

void server_log(wsrep_log_level_t level, const char *format, ...) __attribute__((format(printf, 2, 3)));
// The error of the statement that the calling thread runs. Of several the first counts.
void server_raise(enum server_error error, const char *format, ...) __attribute__((format(printf, 2, 3)));
// The same for all texts that the collation takes for equal.
uint64_t server_collation_hash(const CHARSET *charset, const uint8_t *text, size_t length);
extern const struct collator server_collator;
const char *server_variable_name(enum server_variable variable);
// The session's value of a variable that the server computes.
uint64_t server_computed_number(THD *thread, enum server_variable variable);
// The same for a text, which lasts until the statement ends. NULL: the server does not tell.
const char *server_computed_text(THD *thread, enum server_variable variable);
// `zone` is a value of the variable time_zone.
const struct server_text *server_time_zone_name(const void *zone);
// Any commit shows where a session has its cache; appliers commit before the first client may write.
// The server exits if the cache is not of the class that the plugin reads.
void server_learn_cache(THD *thread, const struct observed *observed);
// The number of bytes that the session's transaction has written to its cache so far.
uint64_t server_cache_position(THD *thread);

static inline uint64_t server_sql_mode(THD *thread) {
    return *(const uint64_t *)server.session_place(server.variables[VARIABLE_SQL_MODE], thread);
}

// The session's value; false where the server lacks the variable.
static inline bool server_flag(THD *thread, enum server_variable variable) {
    return server.variables[variable] && *(const bool *)server.session_place(server.variables[variable], thread);
}

static inline const struct observed_gtid *observed_gtid(const struct observed *observed) {
    return (const void *)((const char *)observed + server.series->gtid);
}

static inline const struct observed_caches *observed_caches(const struct observed *observed) {
    return (const void *)((const char *)observed + server.series->caches);
}

#endif
