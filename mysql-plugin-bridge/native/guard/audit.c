// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "audit.h"

#include "applier_settings.h"
#include "base/protections.h"
#include "base/scheduler_role.h"
#include "base/symbols.h"
#include "broken_triggers.h"
#include "client_statement.h"
#include "created_table.h"
#include "dumped_sequences.h"
#include "global_settings.h"
#include "mariadb/local_query.h"
#include "parameter_values.h"
#include "refused_ends.h"
#include "scheduled_events.h"
#include "server.h"
#include "strict.h"
#include "system_tables.h"
#include "table_facts.h"
#include "table_from_query.h"
#include "write_rules.h"

#include <stdlib.h>
#include <string.h>

// The following constants and structures are those of the server's public interface for plugins.
enum { CLASS_GENERAL = 0, CLASS_CONNECTION = 1, CLASS_TABLE = 15 };
enum { GENERAL_LOG = 0, GENERAL_ERROR = 1, GENERAL_STATUS = 3, GENERAL_WARNING = 4, CONNECTION_DISCONNECT = 1 };
enum { COMMAND_CHANGE_USER = 17, COMMAND_RESET = 31 };
enum { TABLE_LOCK = 0, TABLE_CREATE = 1, TABLE_DROP = 2, TABLE_RENAME = 3, TABLE_ALTER = 4 };
enum { PLUGIN_VERSION = 0x0100, AUDIT_PLUGIN = 5, AUDIT_VERSION = 0x0302, LICENSE_GPL = 1, MATURITY_STABLE = 5, UNSIGNED_LONG_LONG = 4 };

struct general_event {
    unsigned kind;
    int error;
    unsigned long connection;
    const char *user;
    unsigned user_length;
    const char *command; // or the text of an error
    unsigned command_length;
};

struct table_event_head {
    unsigned kind;
    unsigned long connection;
    const char *account[7];
};

// This follows the head, in newer versions of the interface behind the client's port.
struct table_event_tail {
    struct server_string database, name, new_database, new_name;
    int is_only_read;
    unsigned long long query_id;
};

struct plugin {
    int type;
    const void *functions;
    const char *name, *author, *description;
    int license;
    int (*begin)(void *plugin);
    int (*end)(void *plugin);
    unsigned version;
    const struct server_counter *counters;
    void **variables;
    const char *version_text;
    unsigned maturity;
};

static const struct guard_host *_Atomic served;
static _Atomic bool is_begun, is_working;
static _Atomic size_t tail_offset; // 0: not known yet
static _Thread_local bool has_engine_rolled_back; // in the thread's statement

// The tail is where the statement's id is. Only numbers are read until that is found.
static const struct table_event_tail *tail_of(void *session, const char *event) {
    const unsigned long long id = tail_offset ? 0 : mariadb.query_id(session);
    for (size_t offset = sizeof(struct table_event_head); !tail_offset && id > 1; offset += sizeof(void *)) {
        if (offset > sizeof(struct table_event_head) + sizeof(void *)) {
            protection_turn_off(PROTECTION_WRITE_GUARD);
            audit_serve(NULL);
            return NULL;
        }
        if (((const struct table_event_tail *)(event + offset))->query_id == id) {
            tail_offset = offset;
        }
    }
    return tail_offset ? (const struct table_event_tail *)(event + tail_offset) : NULL;
}

static void on_table(const struct guard_host *host, void *session, const struct table_event_head *event) {
    const struct table_event_tail *tail = tail_of(session, (const char *)event);
    scheduled_events_note_lock(session, tail ? tail->database.at : NULL, tail ? tail->name.at : NULL);
    if (!tail) {
        return;
    }
    const struct object_name table = {tail->database.at, tail->name.at};
    if (event->kind == TABLE_LOCK) {
        if (mariadb.is_local(session)) {
            write_rules_lock(host->provider, session, table, !tail->is_only_read);
        } else if (mariadb.is_applier(session)) { // also one that the server makes for a streaming transaction or a replay
            applier_settings_correct(session);
        }
    } else if (event->kind == TABLE_ALTER) {
        table_facts_begin_change(table);
    } else {
        table_facts_forget(table);
        if (event->kind == TABLE_CREATE && mariadb.is_local(session) && mariadb.replicates(session) &&
            mariadb_runs(session, "create_table ")) {
            created_table_note(table);
            created_table_log_for_replica(session);
            table_from_query_note_creation(session, table);
        } else if (event->kind == TABLE_DROP) {
            table_from_query_note_drop(session);
        } else if (event->kind == TABLE_RENAME) {
            table_facts_forget((struct object_name){tail->new_database.at, tail->new_name.at});
        }
    }
}

static bool announces(const struct general_event *event, const char *command) {
    return event->kind == GENERAL_LOG && event->command_length == strlen(command) && memcmp(event->command, command, strlen(command)) == 0;
}

// The server uses this number for refusals of its own, too. Only an engine's error has the word COMMIT, which no language translates.
static bool is_engines_commit_error(const struct general_event *event) {
    return event->error == ER_ERROR_DURING_COMMIT && memmem(event->command, event->command_length, "COMMIT", strlen("COMMIT"));
}

// A rollback to a savepoint from before the first row empties the cache, and adds no event that would undo the fragments on other nodes.
static bool has_undone_fragments_silently(const struct guard_host *host, void *session) {
    if (!mariadb.has_sent_fragments(session) || mariadb.has_cached_rows(session)) {
        return false;
    }
    provider_log(host->provider, WSREP_LOG_WARN, "A streaming transaction is aborted: it has rolled back to a savepoint from before its "
                 "first write, which the other nodes do not have. Use ROLLBACK, or no wsrep_trx_fragment_size");
    return true;
}

static bool would_commit_undone_rows(const struct guard_host *host, void *session, int error) {
    return error ? host->keeps_undone_rows(host->provider, mariadb.transaction(session), mariadb.query_id(session), has_engine_rolled_back)
                 : has_undone_fragments_silently(host, session);
}

// A procedure's statements wait when they lock their tables, and those of a trigger or function not at all.
static void announce_statement(const struct guard_host *host, void *session) {
    const struct server_string *text = mariadb.text(session);
    host->session_statement_ends(session, false); // the pool of threads may have ended this thread's last one elsewhere
    if (mariadb.is_local(session) && text->at && !client_statement_is_within(session)) {
        host->session_statement_begins(session, &(struct statement){text->at, text->length, 0, VERSION_OF_MARIADB});
    }
}

static void on_general(const struct guard_host *host, void *session, const struct general_event *event) {
    global_settings_trust_creators();
    if (announces(event, "Query") || announces(event, "Execute")) {
        announce_statement(host, session);
    }
    if (announces(event, "Query") && mariadb.is_local(session)) {
        const struct server_string *text = mariadb.text(session);
        host->statement_begins(host->provider, event->connection, (struct bytes){(const uint8_t *)event->user, event->user_length},
                               (struct bytes){(const uint8_t *)text->at, text->length});
        if (scheduled_events_allow_statement(host, session) && client_statement_begin(host->provider, session)) {
            write_rules_look_again(host->provider, session, mariadb_statement(session));
        }
    } else if (announces(event, "Query") && mariadb.is_isolated(session)) { // an applier announces a statement after it has run
        host->has_applied_statement();
    } else if (announces(event, "Execute")) {
        client_statement_check_uniqueness(session);
        client_statement_note_execution(session);
    } else if (event->kind == GENERAL_ERROR) {
        has_engine_rolled_back |= is_engines_commit_error(event);
        refused_ends_note_error(session, event->error);
    } else if (event->kind == GENERAL_WARNING) {
        created_table_note_warning(event->error, (struct bytes){(const uint8_t *)event->command, event->command_length});
    } else if (event->kind == GENERAL_STATUS) {
        dumped_sequences_end_lock(session);
        if (mariadb.is_local(session) && would_commit_undone_rows(host, session, event->error)) {
            mariadb.abort_transaction(session); // the client's next statement gets error 1213, as after a conflict
        }
        has_engine_rolled_back = false;
        refused_ends_finish(session);
        host->session_statement_ends(session, event->error != 0);
        if (mariadb.protocol_command(session) == COMMAND_RESET || mariadb.protocol_command(session) == COMMAND_CHANGE_USER) {
            host->session_was_reset(session);
        }
        host->statement_ends(host->provider, event->connection, event->error != 0);
        if (!event->error && mariadb_runs(session, "set_option ") && mariadb.is_local(session)) {
            global_settings_follow_set(session);
            scheduler_role_follow_set();
        }
        table_facts_end_change();
        system_tables_look_for_unlock(session, false);
        if (client_statement_end(session)) {
            write_rules_close_spoiled_tables(session, event->error != 0);
        }
        created_table_complete(host);
        struct statement next;
        if (client_statement_look_ahead(host->provider, session, !event->error, &next)) {
            write_rules_look_again(host->provider, session, next);
        }
    }
}

static void notify(void *session, unsigned class, const void *event) {
    const struct guard_host *host = served;
    parameter_values_restore(session);
    if (class == CLASS_GENERAL && *(const unsigned *)event == GENERAL_STATUS) {
        broken_triggers_end_statement();
    }
    if (!session || !host || local_query_runs_here()) {
        return;
    }
    if (class == CLASS_GENERAL) {
        on_general(host, session, event);
    } else if (class == CLASS_TABLE) {
        on_table(host, session, event);
    } else if (*(const unsigned *)event == CONNECTION_DISCONNECT) {
        system_tables_look_for_unlock(session, true);
        host->session_disconnects(session);
    }
}

static void release(void *session) {
    const struct guard_host *host = served;
    if (host) {
        host->session_is_released(session);
    }
}

static int begin(void *plugin) {
    (void)plugin;
    is_begun = true;
    is_working = mariadb_find() && client_statement_prepare() && write_rules_prepare() && table_from_query_install() &&
                 parameter_values_install() && broken_triggers_install();
    protection_set(PROTECTION_WRITE_GUARD, is_working);
    return !is_working;
}

static const struct {
    int version;
    void (*release)(void *session);
    void (*notify)(void *session, unsigned class, const void *event);
    unsigned long classes;
} functions = {AUDIT_VERSION, release, notify, 1 << CLASS_GENERAL | 1 << CLASS_CONNECTION | 1 << CLASS_TABLE};

static const struct server_counter counters[] = {
    {"carillon_guard_refusals", (void *)&strict_refusals, UNSIGNED_LONG_LONG},
    {"carillon_guard_writes_to_local_tables", (void *)&writes_to_local_tables, UNSIGNED_LONG_LONG},
    {"carillon_guard_writes_with_wsrep_off", (void *)&writes_with_wsrep_off, UNSIGNED_LONG_LONG},
    {0}};

// With these three the server can also load the library by plugin_load_add.
EXPORT const int plugin_interface __asm__("_maria_plugin_interface_version_") = PLUGIN_VERSION;
EXPORT const int plugin_bytes __asm__("_maria_sizeof_struct_st_plugin_") = sizeof(struct plugin);
EXPORT const struct plugin plugins[] __asm__("_maria_plugin_declarations_") = {
    {.type = AUDIT_PLUGIN, .functions = &functions, .name = "carillon_guard", .author = "The Carillon authors",
     .description = "Keeps the nodes of a cluster equal", .license = LICENSE_GPL, .begin = begin, .version = 1, .counters = counters,
     .version_text = CARILLON_VERSION, .maturity = MATURITY_STABLE},
    {0}};

// The server's record of a plugin begins with the plugin's name.
typedef int (*plugin_finalizer)(const struct server_string *name);

static plugin_finalizer finalize_audit_plugin;

// The server does not count the users of a built-in plugin, and finalizes audit plugins before InnoDB. A background session of InnoDB that
// has ever had an event would then crash the shutdown when it releases this plugin. So this plugin stays until the server exits.
static int finalize_other_audit_plugin(const struct server_string *name) {
    return strcmp(name->at, plugins[0].name) == 0 ? 0 : finalize_audit_plugin(name);
}

static void install(void) {
    if (is_begun) {
        return;
    }
    struct plugin **lists = symbol_address(SYMBOL_MYSQL_OPTIONAL_PLUGINS);
    const bool *is_too_late = symbol_address(SYMBOL_PLUGINS_ARE_INITIALIZED);
    plugin_finalizer *finalizers = symbol_address(SYMBOL_PLUGIN_TYPE_DEINITIALIZE);
    size_t count = 0;
    while (lists && *lists && (*lists)[count].functions) {
        count++;
    }
    // The server uses the list until it exits.
    struct plugin *longer = count > 0 && finalizers && is_too_late && !*is_too_late ? calloc(count + 2, sizeof *longer) : NULL;
    if (!longer) {
        protection_turn_off(PROTECTION_WRITE_GUARD);
        return;
    }
    memcpy(longer, *lists, count * sizeof *longer);
    longer[count] = plugins[0];
    *lists = longer;
    finalize_audit_plugin = finalizers[AUDIT_PLUGIN];
    finalizers[AUDIT_PLUGIN] = finalize_other_audit_plugin;
}

void audit_install(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, install);
}

void audit_serve(const struct guard_host *host) {
    served = host;
    table_from_query_serve(host ? host->provider : NULL);
}

bool audit_hears_statements(void) { return is_working && served; }
