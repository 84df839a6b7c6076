// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "admission.h"

#include "blockers.h"
#include "errand.h"
#include "errors.h"
#include "names.h"
#include "node.h"
#include "settings.h"
#include "turns.h"

#include <stdlib.h>

// Appliers may be at a long statement, with which the session's next transaction has nothing to do.
#define CATCH_UP_PATIENCE SECOND

static bool replicates(const THD *thread) { return !sql_is_own_thread() && server.binlog_format(thread) != BINLOG_OFF; }

static bool takes_clients(void) {
    return node_is_ready() && settings.reject_queries == REJECT_NONE &&
           !(settings.donor_rejects_queries && status_desynced(node_provider()));
}

// Behind a conflict the session would lose to the same winner again. Behind a commit this is what slows a server's clients down to its
// appliers' pace, as the commit order does with MariaDB; here they hold no locks.
static void catch_up(THD *thread) {
    uint64_t *seqno = session_value(thread, SESSION_CATCHES_UP_TO);
    if (*seqno) {
        monitor_wait(&node_provider()->apply, &(struct waiter){0}, (int64_t)*seqno, now_ns() + CATCH_UP_PATIENCE);
        *seqno = 0;
    }
}

int admission_begin(struct observed *observed, int *error) {
    (void)observed;
    THD *thread = server.current_thread();
    if (!replicates(thread)) {
        return 0;
    }
    if (!takes_clients()) {
        error_not_ready();
        *error = ER_UNKNOWN_COM_ERROR;
        return 0;
    }
    if (server.has_transaction(thread)) {
        return 0; // with autocommit=0 the server comes here again behind the first statement
    }
    catch_up(thread);
    if (*session_value(thread, SESSION_SYNC_WAIT) && provider_sync_wait(node_wsrep(), NULL, -1, NULL) != WSREP_OK) {
        *error = ER_LOCK_WAIT_TIMEOUT;
    } else if (node_is_stopping()) { // then what it has waited for may have been left unapplied
        *error = ER_UNKNOWN_COM_ERROR;
    }
    if (settings.snapshot_isolation) {
        *session_value(thread, SESSION_BEGAN_AT) = (uint64_t)monitor_reached(&node_provider()->commit);
    }
    return 0;
}

static bool may_write(THD *thread, const struct observed *observed) {
    const struct observed_caches *caches = observed_caches(observed);
    for (unsigned i = 0; i < caches->table_count; i++) {
        if (caches->tables[i].engine != ENGINE_INNODB) {
            server_raise(ER_NOT_SUPPORTED_YET, "Carillon replicates InnoDB only, and table '%s' has another engine, such as MyISAM. With "
                         "sql_log_bin=0 the statement runs on this server alone", caches->tables[i].name);
            return false;
        }
    }
    if (caches->table_count > 0 && server.binlog_format(thread) != BINLOG_FORMAT_ROW) {
        server_raise(ER_NOT_SUPPORTED_YET, "Carillon does not replicate statements: SET binlog_format = ROW");
        return false;
    }
    if (blockers_must_yield(observed->thread_id)) {
        error_conflict();
        server.roll_back_all(thread, 1);
        return false;
    }
    return true;
}

int admission_write(struct observed *observed, int *refusals) {
    THD *thread = server.current_thread();
    *refusals += replicates(thread) && !may_write(thread, observed);
    return 0;
}

// Refused beforehand: what is done to another engine's table, or to files, cannot be rolled back.
static bool may_define(THD *thread, const struct statement *statement) {
    const struct table_options options = statement_table_options(statement);
    const char *engine = options.creates && !options.names_engine ? server.engine_name(server.default_engine(thread)) : options.foreign;
    if (engine && strcmp(engine, "InnoDB") != 0) {
        server_raise(ER_NOT_SUPPORTED_YET, "Carillon replicates InnoDB only, not %s: use ENGINE=InnoDB", engine);
    } else if (options.moves_files) {
        server_raise(ER_NOT_SUPPORTED_YET, "Carillon does not replicate files of tablespaces: load the rows instead");
    } else if (options.creates && server.binlog_format(thread) != BINLOG_FORMAT_ROW) {
        server_raise(ER_NOT_SUPPORTED_YET, "Carillon does not replicate statements: SET binlog_format = ROW");
    } else {
        return true;
    }
    return false;
}

struct default_database {
    unsigned long thread_id;
    char *name;
};

static bool find_database(struct sql *sql, void *context) {
    struct default_database *wanted = context;
    wanted->name = sql_value(sql, "SELECT processlist_db FROM performance_schema.threads WHERE processlist_id = %lu", wanted->thread_id);
    return wanted->name != NULL;
}

static bool admit_definition(THD *thread, const struct audit_query *query, enum statement_kind kind) {
    struct text converted = {0};
    const struct statement statement = names_readable((struct bytes){(const uint8_t *)query->text, query->length}, query->charset, 0,
                                                      &converted);
    struct statement literal = statement; // nothing tells the session's sql_mode, so both readings must pass
    literal.sql_mode = MODE_NO_BACKSLASH_ESCAPES;
    const bool ok = kind != STATEMENT_TABLE || (may_define(thread, &statement) && may_define(thread, &literal));
    struct default_database database = {query->thread_id, NULL};
    if (ok && node_is_ready() && errand_run(find_database, &database)) { // without a turn it is certified all the same
        struct text names = {0};
        names_of_tables(&statement, database.name, &names);
        turn_take(thread, query->command, &names);
        text_free(&names);
    }
    free(database.name);
    text_free(&converted);
    return ok;
}

static bool admit(THD *thread, const struct audit_query *query) {
    const enum statement_kind kind = statement_kind(&(struct statement){query->text, query->length, 0, server.version});
    if (kind == STATEMENT_CHANGES_GTIDS) {
        server_raise(ER_NOT_SUPPORTED_YET, "The GTIDs are this node's position in its cluster, and stay as they are. Make dumps with "
                     "--set-gtid-purged=OFF");
        return false;
    }
    if (kind == STATEMENT_XA_START && replicates(thread)) {
        server_raise(ER_NOT_SUPPORTED_YET, "Carillon does not replicate XA transactions");
        return false;
    }
    if (statement_defines(kind) && replicates(thread) && node_is_ready() && node_provider()->mixed.is_on) {
        server_raise(ER_NOT_SUPPORTED_YET, MIXED_NO_DEFINITIONS ". With sql_log_bin=0 a statement runs on this server alone");
        return false;
    }
    return !statement_defines(kind) || !replicates(thread) || admit_definition(thread, query, kind);
}

int admission_audit(THD *thread, int event_class, const void *event) {
    if (!settings.is_on || sql_is_own_thread()) {
        return 0;
    }
    const struct audit_query *query = event;
    if (event_class == AUDIT_QUERY && query->subclass & AUDIT_QUERY_START) {
        return query->text && !admit(thread, query);
    }
    turn_end(thread, event_class == AUDIT_QUERY ? query->command : ANY_COMMAND);
    return 0;
}

void admission_release(THD *thread) { turn_end(thread, ANY_COMMAND); }
