// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "server.h"

#include <dlfcn.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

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
    const char *name;
    void *slot;
} symbols[] = {
    {"mysqld_server_started", &server.has_started},
    {"lower_case_table_names", &server.folds_names},
    {"mysqld_port", &server.port},
    {"server_uuid", &server.uuid},
    {"register_trans_observer", &server.observe_transactions},
    {"unregister_trans_observer", &server.ignore_transactions},
    {"register_server_state_observer", &server.observe_state},
    {"unregister_server_state_observer", &server.ignore_state},
    {"register_binlog_relay_io_observer", &server.observe_receivers},
    {"unregister_binlog_relay_io_observer", &server.ignore_receivers},
    {"_Z10kill_mysqlv", &server.shut_down},
    {"_Z15my_printf_errorjPKciz", &server.raise},
    {"_ZN16Security_context11skip_grantsEPKcS1_", &server.skip_grants},
    {"_Z19thd_get_current_thdv", &server.current_thread},
    {"_Z25thd_is_transaction_activeP3THD", &server.has_transaction},
    {"key_thread_one_connection", &server.connection_instrument},
    {"_Z17pfs_new_thread_vcjjPKvy", &server.new_instrumented},
    {"_Z17pfs_set_thread_vcP10PSI_thread", &server.set_instrumented},
    {"_Z28pfs_delete_current_thread_vcv", &server.end_instrumented},
    {"thd_killed", &server.is_killed},
    {"_Z16thd_slave_threadPK3THD", &server.is_replica_thread},
    {"_ZN20Commit_order_manager4waitEP3THD", &server.await_source_order},
    {"_Z17thd_binlog_formatPK3THD", &server.binlog_format},
    {"thd_tx_isolation", &server.isolation},
    {"thd_test_options", &server.options},
    {"thd_mark_transaction_to_rollback", &server.roll_back_all},
    {"_Z9thd_allocP3THDm", &server.allocate},
    {"_Z21ha_default_handlertonP3THD", &server.default_engine},
    {"_Z30ha_resolve_storage_engine_namePK10handlerton", &server.engine_name},
    {"_ZNK29IO_CACHE_binlog_cache_storage6lengthEv", &server.cache_length},
    {"_ZN29IO_CACHE_binlog_cache_storage5beginEPPhPy", &server.cache_begin},
    {"_ZN29IO_CACHE_binlog_cache_storage4nextEPPhPy", &server.cache_next},
    {"_Z11get_charsetji", &server.charset},
    {"_Z11thd_charsetP3THD", &server.client_charset},
    {"_Z19innobase_casedn_strPc", &server.to_lower},
    {"_Z10my_convertPcmPK12CHARSET_INFOPKcmS2_Pj", &server.convert},
    {"sql_statement_names", &server.command_names},
    {"sql_command_flags", &server.command_flags},
    {"_Z16thd_query_unsafeP3THD", &server.query},
    {"thd_sql_command", &server.command_of},
    {"_Z12push_warningP3THDN13Sql_condition19enum_severity_levelEjPKc", &server.warn},
    {"_Z20find_temporary_tableP3THDPKcS2_", &server.find_temporary},
    {"_Z16tdc_remove_tableP3THD26enum_tdc_remove_table_typePKcS3_b", &server.remove_open_table},
    {"_Z25ha_resolve_by_legacy_typeP3THD14legacy_db_type", &server.engine_of_type},
    {"thd_get_ha_data", &server.engine_data},
    {"_Z19intern_find_sys_varPKcm", &server.find_variable},
    {"_ZN7sys_var15session_var_ptrEP3THD", &server.session_place},
    {"_ZN7sys_var14global_var_ptrEv", &server.global_place},
    {"_ZTV16Time_zone_system", &server.system_zone_functions},
    {"_ZNK16Time_zone_system8get_nameEv", &server.system_zone_name},
};

// The types of these functions' arguments change between patch versions, and so do their names. A server that has none of the names still
// starts; server.h says what is missing then.
static const struct {
    const char *name;
    void *slot;
} optional_symbols[] = {
    {"_Z20check_routine_accessP3THDmPKcPcbb", &server.lacks_routine_access},
    {"_Z20check_routine_accessP3THDjPKcPcbb", &server.lacks_routine_access},
    {"_Z20check_routine_accessP3THDjPKcS2_bb", &server.lacks_routine_access},
    {"_Z20check_routine_accessP3THDjPKcS2_8Acl_typeb", &server.lacks_access_by_type},
    {"_ZN7sys_var9value_ptrEP3THD13enum_var_typeP16MYSQL_LEX_STRING", &server.computed_value},
    {"_ZN7sys_var9value_ptrEP3THD13enum_var_typeSt17basic_string_viewIcSt11char_traitsIcEE", &server.computed_value},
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
    [VARIABLE_EXPLICIT_TIMESTAMPS] = "explicit_defaults_for_timestamp",
    [VARIABLE_VERBOSE_DEFINITIONS] = "show_create_table_verbosity",
    [VARIABLE_SKIPS_REPLICA_START] = "skip_replica_start",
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
    enum { TABLE_HEAD = 2, SLOTS_MAX = 8 }; // a table of virtual functions begins with two other words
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
    const char *version = dlsym(RTLD_DEFAULT, "server_version");
    server.plugin = plugin;
    server.version_text = version ? version : "of unknown version";
    server.series = server_series(server.version_text, &server.version);
    if (!server.series) {
        server_log(WSREP_LOG_ERROR, "Carillon does not know MySQL %s: use 8.0 from 8.0.27 on, 8.4 or 9.7", server.version_text);
        return false;
    }
    for (size_t i = 0; i < sizeof symbols / sizeof *symbols; i++) {
        void *address = dlsym(RTLD_DEFAULT, symbols[i].name);
        if (!address) {
            server_log(WSREP_LOG_ERROR, "This build of MySQL %s does not export %s, which Carillon needs: use Oracle's build", version,
                       symbols[i].name);
            return false;
        }
        memcpy(symbols[i].slot, &address, sizeof address);
    }
    for (size_t i = 0; i < sizeof optional_symbols / sizeof *optional_symbols; i++) {
        void *address = dlsym(RTLD_DEFAULT, optional_symbols[i].name);
        if (address) {
            memcpy(optional_symbols[i].slot, &address, sizeof address);
        }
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

uint64_t server_collation_hash(const CHARSET *charset, const uint8_t *text, size_t length) {
    // The older collations' hash is weak: short texts such as "a1" and "b0" often meet. They hardly do from two starts.
    uint64_t first = 1;
    uint64_t first_step = 4;
    uint64_t second = 0x9E3779B97F4A7C15;
    uint64_t second_step = 0xC2B2AE3D27D4EB4F;
    charset->collation->hash(charset, text, length, &first, &first_step);
    charset->collation->hash(charset, text, length, &second, &second_step);
    return first * 0xFF51AFD7ED558CCD + second;
}

const char *server_variable_name(enum server_variable variable) { return variable_names[variable]; }

static const void *computed(THD *thread, enum server_variable variable) {
    enum { OF_SESSION = 1 };
    return server.computed_value ? server.computed_value(server.variables[variable], thread, OF_SESSION, 0, NULL) : NULL;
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

void server_learn_cache(THD *thread, const struct observed *observed) {
    if (cache_offset < 0 && binlog_data(thread)) {
        cache_offset = observed_caches(observed)->transaction - binlog_data(thread);
    }
}

uint64_t server_cache_position(THD *thread) {
    const char *data = binlog_data(thread);
    return data && cache_offset >= 0 ? server.cache_length(data + cache_offset + CACHE_STORAGE_OFFSET) : 0;
}
