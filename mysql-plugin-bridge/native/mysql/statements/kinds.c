// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "kinds.h"

#include "mysql/server/server.h"

#include <string.h>

enum { COMMANDS_MAX = 512 };

// The names are those of the instruments statement/sql/*, each with a blank behind it. tests/mysql/test_kinds.py fails if a server has one
// that is missing here.
static const char *const COMMANDS[] = {
    [STATEMENT_UNKNOWN] = "",
    [STATEMENT_LOCAL] =
        ("select do empty_query help explain_other check checksum ha_open ha_close ha_read signal resignal get_diagnostics "
         "begin commit rollback savepoint release_savepoint rollback_to_savepoint xa_end xa_prepare xa_commit xa_rollback xa_recover "
         "change_db set_role dealloc_sql lock_tables unlock_tables lock_instance unlock_instance "
         "kill shutdown restart clone purge purge_before_date assign_to_keycache preload_keys "
         "create_resource_group alter_resource_group drop_resource_group set_resource_group "
         "change_master change_replication_source change_repl_filter group_replication_start group_replication_stop "
         "show_binary_log_status show_binlog_events show_binlogs show_charsets show_collations show_create_db show_create_event "
         "show_create_func show_create_proc show_create_table show_create_trigger show_create_user show_databases show_engine_logs "
         "show_engine_mutex show_engine_status show_errors show_events show_fields show_function_code show_function_status show_grants "
         "show_keys show_master_status show_open_tables show_parse_tree show_plugins show_privileges show_procedure_code "
         "show_procedure_status show_processlist show_profile show_profiles show_relaylog_events show_replica_status show_replicas "
         "show_slave_hosts show_slave_status show_status show_storage_engines show_table_status show_tables show_triggers show_variables "
         "show_warnings show_create_library show_library_status show_create_masking_policy "),
    [STATEMENT_ROWS] = "insert insert_select replace replace_select update update_multi delete delete_multi load ",
    [STATEMENT_ROW_EVENTS] = "binlog ",
    [STATEMENT_CONTAINER] = "call_procedure execute_sql ",
    [STATEMENT_PREPARE] = "prepare_sql ",
    [STATEMENT_SET] = "set_option ",
    [STATEMENT_RESET] = "reset ",
    [STATEMENT_XA_START] = "xa_start ",
    [STATEMENT_REPLICA_START] = "slave_start replica_start ",
    [STATEMENT_REPLICA_STOP] = "slave_stop replica_stop ",
    [STATEMENT_IMPORT] = "import ",
    [STATEMENT_MASKING_POLICY] = "create_masking_policy drop_masking_policy ",
    [STATEMENT_EXTENSION] = "install_plugin uninstall_plugin install_component uninstall_component ",
    [STATEMENT_UNREPLICATED] = "create_server alter_server drop_server ",
    [STATEMENT_MAINTENANCE] = "analyze optimize repair flush alter_instance ",
    [STATEMENT_TABLE] = "create_table alter_table rename_table truncate drop_table create_index drop_index ",
    [STATEMENT_TRIGGER] = "create_trigger drop_trigger ",
    [STATEMENT_DATABASE] = "create_db alter_db drop_db ",
    [STATEMENT_VIEW] = "create_view drop_view ",
    [STATEMENT_NEW_ROUTINE] = "create_procedure create_function create_library ",
    [STATEMENT_ROUTINE] = "alter_procedure drop_procedure alter_function drop_function alter_library drop_library ",
    [STATEMENT_ACCOUNT] = ("create_user alter_user rename_user drop_user set_password alter_user_default_role create_role drop_role "
                           "grant grant_roles revoke revoke_all revoke_roles "),
    [STATEMENT_EVENT] = "create_event alter_event drop_event ",
    [STATEMENT_TABLESPACE] = "alter_tablespace ",
    [STATEMENT_LOADABLE_FUNCTION] = "create_udf ",
    [STATEMENT_REFERENCE_SYSTEM] = "create_spatial_reference_system drop_spatial_reference_system ",
};

static enum statement_kind kinds[COMMANDS_MAX];
static int command_count;

static enum statement_kind kind_of_name(struct server_text name) {
    for (size_t kind = 0; kind < sizeof COMMANDS / sizeof *COMMANDS; kind++) {
        for (const char *at = COMMANDS[kind]; *at; at = strchr(at, ' ') + 1) {
            if (strcspn(at, " ") == name.length && memcmp(at, name.at, name.length) == 0) {
                return kind;
            }
        }
    }
    return STATEMENT_UNKNOWN;
}

// The server leaves the length of this last name at 0.
static bool ends_the_list(struct server_text name) { return !name.at || strcmp(name.at, "error") == 0; }

void kinds_learn(void) {
    for (size_t command = 0; command < COMMANDS_MAX && !ends_the_list(server.command_names[command]); command++) {
        kinds[command] = kind_of_name(server.command_names[command]);
        command_count = (int)command + 1;
    }
}

void kinds_allow_to_appliers(void) {
    for (size_t command = 0; command < COMMANDS_MAX; command++) {
        if (kinds[command] >= STATEMENT_MAINTENANCE && !(server.command_flags[command] & COMMAND_ALLOWED_TO_PLUGINS)) {
            server.command_flags[command] |= COMMAND_ALLOWED_TO_PLUGINS;
        }
    }
}

enum statement_kind kind_of_command(int command) { return command >= 0 && command < COMMANDS_MAX ? kinds[command] : STATEMENT_UNKNOWN; }

const char *name_of_unknown_command(int command) {
    return command >= 0 && command < command_count && kinds[command] == STATEMENT_UNKNOWN ? server.command_names[command].at : NULL;
}

static bool is_named(int command, const char *name) {
    return command >= 0 && command < command_count && strcmp(server.command_names[command].at, name) == 0;
}

bool command_locks_tables(int command) { return is_named(command, "lock_tables"); }

bool command_unlocks_tables(int command) { return is_named(command, "unlock_tables") || is_named(command, "begin"); }

bool command_unlocks_server(int command) { return is_named(command, "unlock_tables") || is_named(command, "unlock_instance"); }

bool command_begins_transaction(int command) { return is_named(command, "begin"); }

bool command_ends_work(int command) {
    return is_named(command, "commit") || is_named(command, "rollback") || is_named(command, "rollback_to_savepoint") ||
           command_unlocks_server(command);
}
