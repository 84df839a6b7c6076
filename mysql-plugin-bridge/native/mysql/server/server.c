// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "server.h"

#include "base/symbols.h"
#include "keys/collation.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { TABLE_HEAD = 2 }; // a table of virtual functions begins with two other words

struct server server;

// server_abi.h has offsets within the server's structures, which were found and tested on amd64 only. A wrong one could lose rows.
#ifdef __x86_64__
static const bool is_amd64 = true;
#else
static const bool is_amd64 = false;
#endif

// Before 8.0.27 a clone stops all data definition at its donor, and so its appliers.
static const struct series known[] = {{80027, 80099, 40, 64}, {80400, 80499, 96, 160}, {90700, 90799, 96, 160}};

static const struct {
    enum symbol symbol;
    void *slot;
} symbols[] = {
    {SYMBOL_MYSQLD_SERVER_STARTED, &server.has_started},
    {SYMBOL_LOWER_CASE_TABLE_NAMES, &server.folds_names},
    {SYMBOL_MYSQLD_PORT, &server.port},
    {SYMBOL_SERVER_UUID, &server.uuid},
    {SYMBOL_REGISTER_TRANS_OBSERVER, &server.observe_transactions},
    {SYMBOL_UNREGISTER_TRANS_OBSERVER, &server.ignore_transactions},
    {SYMBOL_REGISTER_SERVER_STATE_OBSERVER, &server.observe_state},
    {SYMBOL_UNREGISTER_SERVER_STATE_OBSERVER, &server.ignore_state},
    {SYMBOL_REGISTER_BINLOG_RELAY_IO_OBSERVER, &server.observe_receivers},
    {SYMBOL_UNREGISTER_BINLOG_RELAY_IO_OBSERVER, &server.ignore_receivers},
    {SYMBOL_KILL_MYSQL, &server.shut_down},
    {SYMBOL_MYSQL_PRINTF_ERROR, &server.raise},
    {SYMBOL_SKIP_GRANTS, &server.skip_grants},
    {SYMBOL_HAS_GLOBAL_GRANT, &server.has_grant},
    {SYMBOL_THD_GET_CURRENT_THD, &server.current_thread},
    {SYMBOL_THD_IS_TRANSACTION_ACTIVE, &server.has_transaction},
    {SYMBOL_KEY_THREAD_ONE_CONNECTION, &server.connection_instrument},
    {SYMBOL_PFS_NEW_THREAD_VC, &server.new_instrumented},
    {SYMBOL_PFS_SET_THREAD_VC, &server.set_instrumented},
    {SYMBOL_PFS_DELETE_CURRENT_THREAD_VC, &server.end_instrumented},
    {SYMBOL_THD_KILLED, &server.is_killed},
    {SYMBOL_THD_SLAVE_THREAD, &server.is_replica_thread},
    {SYMBOL_COMMIT_ORDER_WAIT, &server.await_source_order},
    {SYMBOL_THD_BINLOG_FORMAT, &server.binlog_format},
    {SYMBOL_THD_TX_ISOLATION, &server.isolation},
    {SYMBOL_THD_TEST_OPTIONS, &server.options},
    {SYMBOL_THD_MARK_TRANSACTION_TO_ROLLBACK, &server.roll_back_all},
    {SYMBOL_THD_ALLOC, &server.allocate},
    {SYMBOL_HA_DEFAULT_HANDLERTON, &server.default_engine},
    {SYMBOL_HA_RESOLVE_STORAGE_ENGINE_NAME, &server.engine_name},
    {SYMBOL_CACHE_LENGTH, &server.cache_length},
    {SYMBOL_CACHE_BEGIN, &server.cache_begin},
    {SYMBOL_CACHE_NEXT, &server.cache_next},
    {SYMBOL_GET_CHARSET, &server.charset},
    {SYMBOL_THD_CHARSET, &server.client_charset},
    {SYMBOL_INNOBASE_CASEDN_STR, &server.to_lower},
    {SYMBOL_MY_CONVERT, &server.convert},
    {SYMBOL_SQL_STATEMENT_NAMES, &server.command_names},
    {SYMBOL_SQL_COMMAND_FLAGS, &server.command_flags},
    {SYMBOL_THD_QUERY_UNSAFE, &server.query},
    {SYMBOL_THD_SQL_COMMAND, &server.command_of},
    {SYMBOL_PUSH_WARNING, &server.warn},
    {SYMBOL_FIND_TEMPORARY_TABLE, &server.find_temporary},
    {SYMBOL_TDC_REMOVE_TABLE, &server.remove_open_table},
    {SYMBOL_HA_RESOLVE_BY_LEGACY_TYPE, &server.engine_of_type},
    {SYMBOL_THD_GET_HA_DATA, &server.engine_data},
    {SYMBOL_INTERN_FIND_SYS_VAR, &server.find_variable},
    {SYMBOL_SESSION_VAR_PTR, &server.session_place},
    {SYMBOL_GLOBAL_VAR_PTR, &server.global_place},
    {SYMBOL_SYSTEM_ZONE_VTABLE, &server.system_zone_functions},
    {SYMBOL_SYSTEM_ZONE_NAME, &server.system_zone_name},
    {SYMBOL_SYS_VAR_VALUE_PTR, &server.computed_value},
    {SYMBOL_CACHE_VTABLE, &server.cache_functions},
    {SYMBOL_BINLOG_SETUP_TRX_DATA, &server.open_caches},
    {SYMBOL_THD_GET_THREAD_ID, &server.thread_id},
    {SYMBOL_THD_SET_DB, &server.set_database},
    {SYMBOL_ERROR_HANDLER_HOOK, &server.error_handler},
    {SYMBOL_IGNORED_ERROR_CODE, &server.is_skipped_error},
    {SYMBOL_THD_TO_TRX, &server.innodb_transaction},
    {SYMBOL_LOCK_TRX_RELEASE_READ_LOCKS, &server.release_read_locks},
};

static const char *const variable_names[SERVER_VARIABLES] = {
    [VARIABLE_TIME_ZONE] = "time_zone",
    [VARIABLE_SQL_MODE] = "sql_mode",
    [VARIABLE_LOCALE] = "lc_time_names",
    [VARIABLE_DIVISION_DIGITS] = "div_precision_increment",
    [VARIABLE_WEEK_FORMAT] = "default_week_format",
    [VARIABLE_ENCRYPTION_MODE] = "block_encryption_mode",
    [VARIABLE_PACKET_LIMIT] = "max_allowed_packet",
    [VARIABLE_PARTIAL_REVOKES] = "partial_revokes",
    [VARIABLE_GENERATES_KEYS] = "sql_generate_invisible_primary_key",
    [VARIABLE_CONNECTION_COLLATION] = "collation_connection",
    [VARIABLE_DEFAULT_ENGINE] = "default_storage_engine",
    [VARIABLE_EXPLICIT_TIMESTAMPS] = "explicit_defaults_for_timestamp",
    [VARIABLE_VERBOSE_DEFINITIONS] = "show_create_table_verbosity",
    [VARIABLE_SKIPS_REPLICA_START] = "skip_replica_start",
    [VARIABLE_LOGS_STATEMENT_TEXTS] = "binlog_rows_query_log_events",
    [VARIABLE_GRANTS_TO_CREATORS] = "automatic_sp_privileges",
    [VARIABLE_LOGS_CHANGES] = "sql_log_bin",
    [VARIABLE_COMPRESSES_LOG] = "binlog_transaction_compression",
    [VARIABLE_LOG_FORMAT] = "binlog_format",
    [VARIABLE_ROW_IMAGE] = "binlog_row_image",
    [VARIABLE_VALUE_OPTIONS] = "binlog_row_value_options",
    [VARIABLE_PASSWORD_HISTORY] = "password_history",
    [VARIABLE_PASSWORD_REUSE_DAYS] = "password_reuse_interval",
    [VARIABLE_CONNECTION_LIMIT] = "max_connections",
    [VARIABLE_CACHE_LIMIT] = "max_binlog_cache_size",
    [VARIABLE_STATEMENT_CACHE_LIMIT] = "max_binlog_stmt_cache_size",
    [VARIABLE_PARSER_LIMIT] = "parser_max_mem_size",
    [VARIABLE_OPTIONS] = "sql_big_selects",
    [VARIABLE_ERROR_COUNT] = "error_count",
    [VARIABLE_WARNING_COUNT] = "warning_count",
    [VARIABLE_INSERT_ID] = "insert_id",
    [VARIABLE_GTID_NEXT] = "gtid_next",
};

static _Atomic ptrdiff_t cache_offset = -1; // within what the binary log keeps for a session

const struct series *server_series(const char *version_text, int *version) {
    int major = 0;
    int minor = 0;
    int patch = 0;
    if (sscanf(version_text, "%2d.%2d.%2d", &major, &minor, &patch) != 3) {
        return NULL;
    }
    *version = major * 10000 + minor * 100 + patch;
    for (size_t i = 0; i < sizeof known / sizeof *known; i++) {
        if (*version >= known[i].first && *version <= known[i].last) {
            return &known[i];
        }
    }
    return NULL;
}

// Keys rest on two functions, which are found by their places in a table of the server.
static bool hashes_by_collation(void) {
    const CHARSET *charset = server.charset(COLLATION_UTF8MB4, 0);
    if (!charset || charset->number != COLLATION_UTF8MB4) {
        return false;
    }
    const uint64_t hash = server_collation_hash(charset, (const uint8_t *)"Abc", 3);
    return hash == server_collation_hash(charset, (const uint8_t *)"\303\241BC", 4) &&
           hash != server_collation_hash(charset, (const uint8_t *)"Abd", 3) &&
           charset->collation->compare(charset, (const uint8_t *)"a", 1, (const uint8_t *)"A", 1) == 0;
}

static bool finds_variables(void) {
    bool found = true;
    for (size_t i = 0; i < SERVER_VARIABLES; i++) {
        server.variables[i] = server.find_variable(variable_names[i], strlen(variable_names[i]));
        found &= server.variables[i] || i == VARIABLE_GENERATES_KEYS;
    }
    enum { SLOTS_MAX = 8 };
    void *const *functions = server.system_zone_functions + TABLE_HEAD;
    while (server.zone_name_slot < SLOTS_MAX && functions[server.zone_name_slot] != server.system_zone_name) {
        server.zone_name_slot++;
    }
    return found && server.zone_name_slot < SLOTS_MAX;
}

bool server_bind(void *plugin) {
    if (!is_amd64) {
        server_log(WSREP_LOG_ERROR, "Carillon's plugin for MySQL runs only on amd64: use MariaDB on this machine, or a machine with amd64");
        return false;
    }
    const char *version = symbol_address(SYMBOL_SERVER_VERSION);
    server.plugin = plugin;
    server.version_text = version ? version : "of unknown version";
    server.series = server_series(server.version_text, &server.version);
    if (!server.series) {
        server_log(WSREP_LOG_ERROR, "Carillon does not know MySQL %s: use 8.0 from 8.0.27 on, 8.4 or 9.7", server.version_text);
        return false;
    }
    for (size_t i = 0; i < sizeof symbols / sizeof *symbols; i++) {
        if (!symbol_bind(symbols[i].slot, symbols[i].symbol)) {
            server_log(WSREP_LOG_ERROR, "This build of MySQL %s does not export %s, which Carillon needs: use Oracle's build", version,
                       symbol_names(symbols[i].symbol));
            return false;
        }
    }
    symbol_bind(&server.close_tables, SYMBOL_CLOSE_MYSQL_TABLES);
    if (symbol_has_newest_name(SYMBOL_CHECK_ROUTINE_ACCESS)) {
        symbol_bind(&server.lacks_access_by_type, SYMBOL_CHECK_ROUTINE_ACCESS);
    } else {
        symbol_bind(&server.lacks_routine_access, SYMBOL_CHECK_ROUTINE_ACCESS);
    }
    if (!hashes_by_collation()) {
        server_log(WSREP_LOG_ERROR, "This build of MySQL %s compares texts otherwise than Carillon expects: use Oracle's build", version);
        return false;
    }
    if (!finds_variables()) {
        server_log(WSREP_LOG_ERROR, "This build of MySQL %s keeps session variables otherwise than Carillon expects: use Oracle's build",
                   version);
        return false;
    }
    return true;
}

// The server's own service would drop notes unless log_error_verbosity is raised, and the way into a group is told in notes.
void server_log(wsrep_log_level_t level, const char *format, ...) {
    char text[1536];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    struct timespec now;
    struct tm parts;
    char stamp[32];
    clock_gettime(CLOCK_REALTIME, &now);
    strftime(stamp, sizeof stamp, "%Y-%m-%dT%H:%M:%S", gmtime_r(&now.tv_sec, &parts));
    const char *label = level <= WSREP_LOG_ERROR ? "ERROR" : level == WSREP_LOG_WARN ? "Warning" : "Note";
    fprintf(stderr, "%s.%06ldZ 0 [%s] [MY-000000] [WSREP] %s\n", stamp, now.tv_nsec / 1000, label, text);
    fflush(stderr);
}

void server_raise(enum server_error error, const char *format, ...) {
    char text[512];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof text, format, arguments);
    va_end(arguments);
    server.raise(error, "%s", 0, text);
}

static int compare_texts(const void *collation, struct bytes a, struct bytes b) {
    const CHARSET *charset = collation;
    return charset->collation->compare(charset, a.at, a.length, b.at, b.length);
}

static void hash_text(const void *collation, struct bytes text, uint64_t *hash, uint64_t *step) {
    const CHARSET *charset = collation;
    charset->collation->hash(charset, text.at, text.length, hash, step);
}

const struct collator server_collator = {.compare = compare_texts, .hash = hash_text};

uint64_t server_collation_hash(const CHARSET *charset, const uint8_t *text, size_t length) {
    return collation_hash(&server_collator, charset, (struct bytes){text, length});
}

const char *server_variable_name(enum server_variable variable) { return variable_names[variable]; }

static const void *computed(THD *thread, enum server_variable variable) {
    return server.computed_value ? server.computed_value(server.variables[variable], thread, SCOPE_OF_SESSION, 0, NULL) : NULL;
}

uint64_t server_computed_number(THD *thread, enum server_variable variable) {
    const uint64_t *number = computed(thread, variable);
    return number ? *number : 0;
}

const char *server_computed_text(THD *thread, enum server_variable variable) { return computed(thread, variable); }

const struct server_text *server_time_zone_name(const void *zone) {
    typedef const struct server_text *name_of(const void *zone);
    return (*(name_of *const *const *)zone)[server.zone_name_slot](zone);
}

static char *binlog_data(THD *thread) {
    static const void *_Atomic engine;
    if (!engine) {
        engine = server.engine_of_type(thread, ENGINE_BINLOG);
    }
    return server.engine_data(thread, engine);
}

static bool is_known_cache(const char *cache) {
    return cache && *(void *const *const *)(cache + CACHE_STORAGE_OFFSET) == server.cache_functions + TABLE_HEAD;
}

// With other offsets a transaction could seem empty, and commit on this node alone. Nothing has been committed yet, so an exit is safe.
static void verify_caches(const struct observed_caches *caches) {
    if (!is_known_cache(caches->transaction) || !is_known_cache(caches->statement)) {
        server_log(WSREP_LOG_ERROR, "This build of MySQL %s keeps the rows of a transaction otherwise than Carillon expects: use Oracle's "
                   "build", server.version_text);
        _exit(EXIT_FAILURE);
    }
}

void server_learn_cache(THD *thread, const struct observed *observed) {
    if (cache_offset < 0 && binlog_data(thread)) {
        verify_caches(observed_caches(observed));
        cache_offset = observed_caches(observed)->transaction - binlog_data(thread);
    }
}

uint64_t server_cache_position(THD *thread) {
    const char *data = cache_offset >= 0 ? binlog_data(thread) : NULL; // a server runs statements before it has its binary log
    return data ? server.cache_length(data + cache_offset + CACHE_STORAGE_OFFSET) : 0;
}
