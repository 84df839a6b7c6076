// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What the guard uses of MariaDB. All of it is found by name, so no offset into the server's classes is known here.
#ifndef CARILLON_GUARD_SERVER_H
#define CARILLON_GUARD_SERVER_H

#include "base/lexer.h"

#include <stdint.h>

// For mariadb_runs. LOAD DATA is not among the writes.
#define WRITES "insert insert_select replace replace_select update update_multi delete delete_multi "
#define ON_TABLES "create_table alter_table create_index drop_index create_sequence alter_sequence optimize repair truncate "

// Bits of a session's options.
enum { OPTION_SAFE_UPDATES = 1 << 16, OPTIONS_OF_TRANSACTION = 3 << 19, OPTION_TABLE_LOCK = 1 << 21, OPTIONS_WITHOUT_KEY_CHECKS = 3 << 26 };
enum { OPTION_WITHIN_SOURCES_TRANSACTION = 1 << 25, OPTION_NO_FOREIGN_KEY_CHECKS = 1 << 26, OPTION_NO_UNIQUE_CHECKS = 1 << 27 };
// Bits of an account's privileges. The server stores them by these numbers in mysql.global_priv.
enum { PRIVILEGE_SELECT = 1, PRIVILEGE_INSERT = 2, PRIVILEGE_UPDATE = 4, PRIVILEGE_DELETE = 8, PRIVILEGE_CREATE = 16 };
enum { PRIVILEGE_REFERENCES = 1 << 11, PRIVILEGE_SUPER = 1 << 15, PRIVILEGE_EXECUTE = 1 << 18, PRIVILEGE_ALTER_ROUTINE = 1 << 24 };
enum { PRIVILEGE_CREATE_USER = 1 << 25, PRIVILEGE_EVENT = 1 << 26, PRIVILEGE_SET_USER = 1 << 30 };
#define PRIVILEGE_READ_ONLY_ADMIN (1ULL << 33)
enum { ISOLATION_READ_COMMITTED = 1 };
enum { ER_ERROR_DURING_COMMIT = 1180, LEVEL_WARNING = 1 };
enum { PRIMARY_COLLATION = 32, LOGGED_AS_TEXT = 1 };
enum { SCOPE_SESSION = 1, SCOPE_GLOBAL = 2, VALUE_BYTES = 256 };

struct server_string {
    const char *at;
    size_t length;
};

// The server's SHOW_VAR.
struct server_counter {
    const char *name;
    void *value;
    int type;
};

// The server's Internal_error_handler.
struct muting {
    const void *methods;
    void *outer;
};

extern struct mariadb {
    void *(*session)(void);
    int (*sql_command)(const void *session);
    int (*protocol_command)(void *session);
    const struct server_string *(*text)(void *session);
    const struct server_string *(*database)(void *session);
    const char *(*user)(void *session, size_t *length);
    const char *(*host)(void *session, size_t *length);
    unsigned long long (*start_time)(const void *session);
    unsigned long long (*query_id)(const void *session);
    long long (*options)(const void *session, long long mask);
    int (*isolation)(const void *session);
    int (*moves_tablespace)(const void *session);
    int (*only_reads)(const void *session); // by the access mode of its transaction
    char (*replicates)(const void *session);
    char (*is_replica)(const void *session);
    char (*is_local)(const void *session);
    char (*is_applier)(const void *session);
    char (*is_isolated)(const void *session);
    uint64_t (*transaction)(const void *session);
    bool (*has_sent_fragments)(const void *session);
    bool (*has_cached_rows)(const void *session); // in the binary log's cache, which also keeps those of sent fragments
    void (*abort_transaction)(void *session);
    void (*lock_session)(const void *session);
    void (*unlock_session)(const void *session);
    void (*raise_error)(unsigned error, const char *format, unsigned long flags, ...);
    void (*warn)(void *session, int level, unsigned error, const char *message);
    int (*kill_error)(void *session);
    void (*forget_kill)(void *session);
    void (*time_out)(void *session);
    void (*end_timer)(void *timer);
    void (*add_error_handler)(void *session, struct muting *handler);
    void *(*remove_error_handler)(void *session);
    bool (*lacks_privilege)(void *session, unsigned long long privilege, bool is_silent);
    bool (*lacks_on_database)(void *session, unsigned long long privileges, const char *database, void *found, void *cache,
                              bool ignores_tables, bool is_silent);
    const struct server_string *(*definer)(void *session, bool is_role);
    bool (*has_temporary_tables)(void *session);
    void *(*temporary_table)(void *session, const char *key, unsigned length);
    void *(*engine)(void *session, const struct server_string *name, bool is_for_temporary_table);
    bool (*lacks_on_routine)(void *session, unsigned long long privileges, const struct server_string *database,
                             const struct server_string *name, const void *handler, bool is_silent);
    bool (*refuses_definer)(void *session);
    unsigned (*use_database)(void *session, const struct server_string *name, bool even_if_dropped);
    int (*isolate)(void *session, const char *database, const char *table, void *tables, void *alteration, void *parents, void *creation);
    int (*log_statement)(void *session, int form, const char *text, size_t length, bool is_transactional, bool is_direct, bool omits_use,
                         int error);
    void *(*variable)(const char *name, size_t length);
    const struct server_counter *(*all_variables)(void *session, bool is_sorted, int scope); // under variables_lock
    unsigned long long (*variables_version)(void);
    const char *(*show)(void *session, const struct server_counter *variable, int scope, int type, void *status, const void **charset,
                        char *room, size_t *length);
    int (*lock_for_reading)(void *lock);
    int (*unlock)(void *lock);
    unsigned (*charset_number)(const char *name, unsigned kind, unsigned long flags);
    unsigned (*collation_number)(const char *name, unsigned long flags);
    const char *(*text_of)(void *variable, void *session, int scope, const struct server_string *base);
    long long (*number_of)(void *variable, bool *is_null, void *session, int scope, const struct server_string *base);
    void *(*session_value)(void *variable, void *session, const struct server_string *base);
    void *(*global_value)(void *variable, void *session, const struct server_string *base);
    void *(*plugin_value)(void *variable, void *session, int scope); // in place of those two, for a plugin's variable
    unsigned (*file_of)(char *path, size_t size, const char *database, const char *table, const char *extension, unsigned flags);
    void *(*filter_of)(const struct server_string *connection);
    bool (*passes)(void *filter, const char *database);
    int (*set_wanted_databases)(void *filter, const char *databases);
    int (*set_ignored_databases)(void *filter, const char *databases);
    void (*close_unused_tables)(void);
    const void *procedures, *functions, *packages, *package_bodies; // the handlers of these kinds of routine
    void *variables_lock; // no plugin takes its variables away while this is locked for reading
    void *values_mutex;
    const char *system_time_zone;
    const char *creates_users_safely; // safe_user_create
    void *const *binlog_filter;
    const bool *has_no_binary_log;
    _Atomic unsigned long long *wsrep_mode;
    _Atomic unsigned long long *next_query_id;
    const struct server_counter *commands;
} mariadb;

// False: the server lacks a symbol, or is no MariaDB.
bool mariadb_find(void);
// `names` are those of the status variables Com_*, as for token_is.
bool mariadb_runs(const void *session, const char *names);
// The text of the session's statement, without SET STATEMENT ... FOR.
struct statement mariadb_statement(void *session);
// The caller puts the former text back before its own goes.
void mariadb_set_text(void *session, struct server_string text);
// The number of a collation of character_set_client.
unsigned mariadb_client_charset(void *session);
// NULL if the server has no such variable. For variables that no plugin can take away, once the server has started. `name` is
// a constant.
void *mariadb_variable(const char *name);
// The value of a variable that the server shows as text; an empty text for NULL.
const char *mariadb_text_of(void *variable, void *session, int scope);
long long mariadb_number_of(void *variable, void *session, int scope);
// Whether the server has this global switch, and it is on.
bool mariadb_is_on(const char *name, void *session);
// Where the session keeps the number of its choice, for a variable such as binlog_format.
unsigned long *mariadb_choice_of(void *variable, void *session);
// Between these two the server's errors and warnings do not reach the session. `muting` must last until then.
void mariadb_mute(void *session, struct muting *muting);
void mariadb_unmute(void *session);
// Empty if the session has none.
const char *mariadb_active_role(void *session);
bool mariadb_has_temporary_table(void *session, const char *database, const char *table);
// Writes a statement that has its place in the order into the binary log, if there is one.
void mariadb_log_at_once(void *session, struct server_string statement);
// Sends the session's statement in total order, or stops it. The server ends its place in the order by itself.
void mariadb_run_on_all_nodes(void *session, const char *database, const char *table);

#endif
