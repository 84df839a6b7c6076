// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "admission.h"

#include "base/park.h"
#include "base/scheduler_role.h"
#include "base/suspects.h"
#include "client/sessions.h"
#include "clients.h"
#include "confirmation.h"
#include "dumped_gtids.h"
#include "engine_choice.h"
#include "extensions.h"
#include "leased_names.h"
#include "local_work.h"
#include "logged_definitions.h"
#include "mysql/apply/blockers.h"
#include "mysql/commit/ddl_outcome.h"
#include "mysql/commit/ddl_session.h"
#include "mysql/commit/evaluation.h"
#include "mysql/commit/failed_statements.h"
#include "mysql/node/backup_locks.h"
#include "mysql/node/event_runs.h"
#include "mysql/node/node.h"
#include "mysql/replica/channels.h"
#include "mysql/replica/replica_threads.h"
#include "mysql/server/errand.h"
#include "mysql/server/errors.h"
#include "mysql/server/observer_locks.h"
#include "mysql/server/settings.h"
#include "mysql/statements/names.h"
#include "numbered_rows.h"
#include "opening.h"
#include "other_engines.h"
#include "prepared.h"
#include "preparers.h"
#include "session/status.h"
#include "sql/varying.h"
#include "strict.h"
#include "table_hazards.h"
#include "turns.h"
#include "upgrade.h"
#include "whole_rows.h"
#include "write_set/mixed.h"
#include "wsrep/api.h"
#include "wsrep/rivals.h"

// Appliers may be at a long statement, with which the session's next transaction has nothing to do.
#define CATCH_UP_PATIENCE SECOND

static _Atomic uint64_t unlogged_writes;

static bool replicates(const THD *thread) { return !sql_is_own_thread() && server.binlog_format(thread) != BINLOG_OFF; }

static bool takes_clients(void) {
    return node_is_ready() && settings.reject_queries == REJECT_NONE &&
           !(settings.donor_rejects_queries && status_desynced(node_provider()));
}

// Behind a conflict the session would lose to the same winner again. Behind a commit this is what slows a server's clients down to its
// appliers' pace where commits do not keep the order; here they hold no locks.
static void catch_up(THD *thread) {
    uint64_t *seqno = session_value(thread, SESSION_CATCHES_UP_TO);
    if (*seqno) {
        monitor_wait(&node_provider()->apply, &(struct waiter){0}, (int64_t)*seqno, now_ns() + CATCH_UP_PATIENCE);
        *seqno = 0;
    }
}

// The server takes clients before the provider has started.
static void note_beginning(THD *thread) {
    struct provider *p = node_provider();
    *session_value(thread, SESSION_BEGAN_AT) = p ? (uint64_t)monitor_reached(&p->commit) : 0;
}

int admission_begin(struct observed *observed, int *error) {
    (void)observed;
    THD *thread = server.current_thread();
    if (!replicates(thread)) {
        return 0;
    }
    if (server.is_replica_thread(thread)) { // its commit is judged. Until then it waits for nothing, since it owns a GTID
        *session_value(thread, SESSION_BEGAN_AT) = node_is_ready() ? (uint64_t)monitor_reached(&node_provider()->commit) : 0;
        return 0;
    }
    // One server never refuses these, so a client goes on as if its transaction and its locks had ended. A commit is judged later.
    if (!takes_clients() && !command_ends_work(server.command_of(thread))) {
        error_not_ready();
        *error = ER_UNKNOWN_COM_ERROR;
        return 0;
    }
    if (server.has_transaction(thread)) {
        return 0; // with autocommit=0 the server comes here again behind the first statement
    }
    catch_up(thread);
    if (!mysql_clients_begin_transaction(thread)) {
        *error = ER_LOCK_WAIT_TIMEOUT;
    } else if (node_is_stopping()) { // then what it has waited for may have been left unapplied
        *error = ER_UNKNOWN_COM_ERROR;
    }
    note_beginning(thread);
    return 0;
}

static bool may_write(THD *thread, const struct observed *observed) {
    const struct observed_caches *caches = observed_caches(observed);
    if (!other_engines_allow_write(thread, observed)) {
        return false;
    }
    if (caches->table_count > 0 && server.binlog_format(thread) != BINLOG_FORMAT_ROW) {
        server_raise(ER_NOT_SUPPORTED_YET, "Carillon does not replicate statements: SET binlog_format = ROW");
        return false;
    }
    if (caches->table_count > 0 && !local_work_allows_change(thread)) {
        return false;
    }
    if (blockers_must_yield(observed->thread_id)) {
        error_conflict();
        server.roll_back_all(thread, 1);
        return false;
    }
    return true;
}

// The server tells the names of the statement's tables, but neither their databases nor which of them it only reads.
static void note_unlogged_write(const struct observed_caches *caches) {
    unlogged_writes++;
    for (unsigned i = 0; i < caches->table_count; i++) {
        suspects_add(SUSPICION_UNREPLICATED_WRITE, "", caches->tables[i].name);
    }
}

int admission_write(struct observed *observed, int *refusals) {
    THD *thread = server.current_thread();
    if (replicates(thread)) {
        rivals_note_write();
        *refusals += !may_write(thread, observed);
        evaluation_statement_writes(thread);
    } else if (!sql_is_own_thread() && observed_caches(observed)->table_count > 0) { // temporary tables are not among them
        note_unlogged_write(observed_caches(observed));
    }
    return 0;
}

// False: the client has its error.
static bool find_database(const struct audit_query *query, char database[NAME_BYTES]) {
    if (!node_is_ready() || !names_current_database(query->thread_id, database)) {
        channels_interrupted(server.current_thread());
        error_not_ready();
        return false;
    }
    return true;
}

static bool admit_building(THD *thread, const struct statement *statement, const char *database) {
    if (!table_hazards_allow(thread, statement, database)) {
        return false;
    }
    const bool is_noted = ddl_session_note_table_globals(thread);
    if (!is_noted) {
        error_not_ready();
    }
    return is_noted;
}

static void forget_table_ddl(THD *thread) {
    numbered_rows_forget(thread);
    engine_choice_restore_default(thread);
    logged_definitions_restore(thread);
}

// What a table holds is judged within the turn, when all DDL before it has been applied.
static bool admit_ddl(THD *thread, const struct audit_query *query, enum statement_kind kind, const struct statement *statement) {
    char database[NAME_BYTES] = "";
    if (!find_database(query, database)) {
        return false;
    }
    if (node_provider()->mixed->is_on) {
        server_raise(ER_NOT_SUPPORTED_YET, MIXED_NO_DEFINITIONS ". With wsrep_on=OFF a statement runs on this server alone");
        return false;
    }
    if (!local_work_allows_change(thread) || !upgrade_allows_ddl(statement, database) ||
        (kind == STATEMENT_ACCOUNT && !upgrade_allows_accounts(statement))) {
        return false;
    }
    *session_value(thread, SESSION_SAW_EMPTY_TABLE_AT) = 0;
    struct text names = {0};
    names_of_ddl(kind, statement, database, &names);
    if (!leased_names_allow(statement, &names)) {
        text_free(&names);
        return false;
    }
    turn_take(thread, query->command, &names);
    text_free(&names);
    const bool ok = kind != STATEMENT_TABLE || admit_building(thread, statement, database);
    if (ok) {
        ddl_outcome_begin(statement, database);
    } else {
        forget_table_ddl(thread);
        turn_end(thread, query->command);
    }
    return ok;
}

// The server cuts the marks of versioned comments out of a stored program's text before it logs that.
static bool is_logged_whole(enum statement_kind kind, const struct statement *statement) {
    return !kind_has_body(kind) || !statement_has_words_that_touch(statement) ||
           strict_allows("The server would log two words of this statement as one, and the other nodes could not read it. Put a blank "
                         "before each versioned comment");
}

static bool may_have_temporary_table(THD *thread, const struct statement *statement) {
    const bool may = !server.is_replica_thread(thread) || !statement_begins_with(statement, "CREATE ");
    if (!may) {
        server_raise(ER_NOT_SUPPORTED_YET, "A node that takes over the channel would lack this temporary table. Set binlog_format = ROW on "
                     "the source");
    }
    return may;
}

// The server commits histograms as DDL, so without a turn the statement and other nodes' DDL would fail each other.
static bool changes_histograms(const struct statement *statement) {
    return statement_has_pair(statement, "UPDATE DROP ", "HISTOGRAM ") &&
           !statement_has_pair(statement, "ANALYZE ", "LOCAL NO_WRITE_TO_BINLOG ");
}

static bool admit_text(THD *thread, const struct audit_query *query, enum statement_kind kind, const struct statement *statement) {
    if ((kind == STATEMENT_SET || kind == STATEMENT_RESET) && statement_changes_gtids(statement)) {
        server_raise(ER_NOT_SUPPORTED_YET, "The GTIDs are this node's position in its cluster, and stay as they are. Make dumps with "
                     "--set-gtid-purged=OFF");
        return false;
    }
    if (kind == STATEMENT_SET && statement_assigns(statement, OBSERVER_LOCKS_VARIABLE)) {
        server_raise(ER_NOT_SUPPORTED_YET, "An assignment to " OBSERVER_LOCKS_VARIABLE " can hang the server. A node turns that variable "
                     "on by itself, so leave the assignment out");
        return false;
    }
    if (kind == STATEMENT_REPLICA_START) {
        return channels_may_start(statement);
    }
    if (!opening_allows(thread, statement)) {
        return false;
    }
    if (kind == STATEMENT_TABLE && statement_is_about(statement, "TEMPORARY ")) {
        return may_have_temporary_table(thread, statement);
    }
    if (!extensions_allow(kind, statement, replicates(thread))) {
        return false;
    }
    if (kind == STATEMENT_MAINTENANCE && statement_begins_with(statement, "OPTIMIZE ") && replicates(thread)) {
        char database[NAME_BYTES] = "";
        return find_database(query, database) && admit_building(thread, statement, database);
    }
    if (kind == STATEMENT_MAINTENANCE && changes_histograms(statement) && replicates(thread)) {
        return admit_ddl(thread, query, kind, statement);
    }
    if (!kind_is_ddl(kind) || !replicates(thread)) {
        return true;
    }
    if (kind == STATEMENT_EVENT && varying_is_in_schedule(statement) &&
        !strict_allows("Each node would compute its own schedule for this event. Write the schedule with constants and NOW()")) {
        return false;
    }
    return is_logged_whole(kind, statement) && prepared_allows(thread, query, statement) && admit_ddl(thread, query, kind, statement);
}

static bool admit(THD *thread, const struct audit_query *query, enum statement_kind kind) {
    if (kind == STATEMENT_XA_START && replicates(thread)) {
        server_raise(ER_NOT_SUPPORTED_YET, "Carillon does not replicate XA transactions");
        return false;
    }
    if ((kind >= STATEMENT_MAINTENANCE || kind == STATEMENT_UNKNOWN) && !replica_may_define(thread)) {
        return false;
    }
    if (kind == STATEMENT_ROW_EVENTS && replicates(thread) && !local_work_allows_change(thread)) {
        return false;
    }
    const char *unknown = name_of_unknown_command(query->command);
    if (unknown && server.command_flags[query->command] & (COMMAND_CHANGES_DATA | COMMAND_COMMITS_AT_END) && replicates(thread)) {
        server_raise(ER_NOT_SUPPORTED_YET, UNKNOWN_COMMAND_REFUSAL, unknown); // at its commit it may be too late for a rollback
        return false;
    }
    if (kind == STATEMENT_IMPORT && replicates(thread)) {
        server_raise(ER_NOT_SUPPORTED_YET, "Carillon replicates InnoDB only, and IMPORT TABLE makes tables of MyISAM. With wsrep_on=OFF "
                     "the statement runs on this server alone");
        return false;
    }
    if (kind == STATEMENT_MASKING_POLICY && replicates(thread)) {
        server_raise(ER_NOT_SUPPORTED_YET, "Carillon does not replicate masking policies. With wsrep_on=OFF the statement runs on this "
                     "server alone");
        return false;
    }
    const bool is_ordinary = kind == STATEMENT_LOCAL || kind == STATEMENT_ROWS || kind == STATEMENT_CONTAINER || kind == STATEMENT_PREPARE;
    const struct bytes text = {(const uint8_t *)query->text, query->length};
    if (is_ordinary && opening_is_as_usual(thread, text)) {
        return true; // as for nearly all statements, whose text is not cut into words
    }
    struct text converted = {0};
    const struct statement statement = names_readable(text, query->charset, server_sql_mode(thread), &converted);
    const bool ok = admit_text(thread, query, kind, &statement);
    text_free(&converted);
    return ok;
}

// The server overlooks some errors, such as one in the CHECK OPTION of a view. It then stores the row and says OK, but logs nothing. The
// statement is not committed yet, and an error rolls it back.
static void refuse_unlogged_rows(void) {
    server_raise(ER_NOT_SUPPORTED_YET, "The server has overlooked an error of this statement, and would not log its rows for the other "
                 "nodes. SHOW WARNINGS has that error: remove its cause");
}

// The statement is not committed yet, and an error rolls it back.
static void judge_opening_again(THD *thread, const struct audit_query *query) {
    struct text converted = {0};
    const struct statement statement =
        names_readable((struct bytes){(const uint8_t *)query->text, query->length}, query->charset, server_sql_mode(thread), &converted);
    (void)opening_allows(thread, &statement);
    text_free(&converted);
}

// The server announces neither DDL nor the rows of a BINLOG statement as writes.
static bool is_unlogged_change(THD *thread, const struct audit_query *query, enum statement_kind kind) {
    return (kind_is_ddl(kind) || kind == STATEMENT_ROW_EVENTS) && !replicates(thread) && query->text &&
           !statement_is_about(&(struct statement){query->text, query->length, server_sql_mode(thread), server.version}, "TEMPORARY ");
}

int admission_command(THD *thread, const struct audit_command *command) {
    if (!settings.is_on || sql_is_own_thread()) {
        return 0;
    }
    *session_value(thread, SESSION_ID) = command->thread_id;
    event_runs_note_command();
    whole_rows_command_begins(thread);
    prepared_command_begins(thread, command);
    return command->command == COMMAND_FIELD_LIST && !opening_allows_preparing(thread, NULL);
}

// To prepare a statement, the server opens its tables.
int admission_parse(THD *thread, const struct audit_parse *parse) {
    const struct bytes text = {(const uint8_t *)parse->text.at, parse->text.length};
    if (!settings.is_on || sql_is_own_thread()) {
        return 0;
    }
    if (replicates(thread)) {
        engine_choice_correct_text(thread);
        dumped_gtids_disregard(thread);
    }
    if (!prepared_parse_begins(thread, parse->text) || opening_is_as_usual(thread, text)) {
        return 0;
    }
    struct text converted = {0};
    const struct statement statement = names_readable(text, server.client_charset(thread), server_sql_mode(thread), &converted);
    const bool ok = opening_allows_preparing(thread, &statement);
    text_free(&converted);
    return !ok;
}

int admission_audit(THD *thread, int event_class, const void *event) {
    preparers_leave();
    if (!settings.is_on || sql_is_own_thread()) {
        return 0;
    }
    if (event_class != AUDIT_QUERY) {
        forget_table_ddl(thread);
        ddl_session_forget_table_globals(thread);
        opening_command_ends(thread);
        ddl_outcome_forget();
        turn_end(thread, ANY_COMMAND);
        return 0;
    }
    const struct audit_query *query = event;
    const enum statement_kind kind = kind_of_command(query->command);
    *session_value(thread, SESSION_ID) = query->thread_id; // events of the scheduler and replica threads have no commands
    prepared_follow(thread, query, kind);
    opening_follow_globals(thread, kind);
    if (kind == STATEMENT_MAINTENANCE) {
        backup_locks_expect();
    }
    if (!(query->subclass & AUDIT_QUERY_START)) {
        if (kind == STATEMENT_ROWS && query->status == 0 && server_computed_number(thread, VARIABLE_ERROR_COUNT) > 0 &&
            replicates(thread)) {
            refuse_unlogged_rows();
        }
        if (kind == STATEMENT_SET) {
            local_work_follow(thread);
            scheduler_role_follow_set();
        }
        const bool was_overtaken = opening_was_overtaken(thread);
        if (was_overtaken && kind == STATEMENT_ROWS && query->status == 0 && query->text) {
            judge_opening_again(thread, query);
        }
        if (query->status == 0) {
            channels_follow(kind);
        }
        if (query->status == 0 && is_unlogged_change(thread, query, kind)) {
            unlogged_writes++;
        }
        evaluation_statement_ends(thread, kind);
        failed_statements_ends(thread, query, kind);
        opening_statement_ends(thread, query, was_overtaken);
        if (kind == STATEMENT_TABLE || kind == STATEMENT_PREPARE) {
            forget_table_ddl(thread);
        }
        whole_rows_statement_ends(thread, query);
        confirmation_await(thread, query, kind);
        return 0;
    }
    *session_value(thread, SESSION_DEFINES_OTHER_ENGINE) = false; // the server may commit such DDL after it has announced its end
    failed_statements_begins(thread, query, kind);
    if (!event_runs_allow_statement(thread, query->subclass != AUDIT_OUTERMOST_START) ||
        !whole_rows_statement_begins(thread, query, kind) || (query->text && !admit(thread, query, kind))) {
        return 1;
    }
    evaluation_statement_begins(thread, kind, query->subclass == AUDIT_OUTERMOST_START);
    // No statement comes between the BEGIN of a replica thread and its rows.
    if ((kind == STATEMENT_ROW_EVENTS || (kind == STATEMENT_LOCAL && server.is_replica_thread(thread))) && replicates(thread)) {
        evaluation_statement_writes(thread);
    }
    return 0;
}

void admission_release(THD *thread) {
    session_is_released(thread);
    ddl_session_forget_table_globals(thread);
    numbered_rows_forget(thread);
    preparers_leave();
    turn_end(thread, ANY_COMMAND);
}

uint64_t admission_unlogged_writes(void) { return unlogged_writes; }
