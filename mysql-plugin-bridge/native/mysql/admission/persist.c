// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "persist.h"

#include "mysql/node/addresses.h"
#include "mysql/server/settings.h"
#include "mysql/statements/kinds.h"
#include "wsrep/key_step.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#define YES "|ON|1|TRUE|"
#define NO "|OFF|0|FALSE|"

enum { VALUE_BYTES = 512, OTHER_SESSIONS = 8 }; // the plugin's own besides the appliers, those of a clone, and a client

// The server tells the text of a literal, and nothing of an expression. So a rule lists what is known to be safe.
struct rule {
    const char *variable;
    const char *values;                 // each between bars, in any case
    bool (*accepts)(const char *value); // where there is no such list; the value of an expression is NULL
    bool refuses_default;
    const char *reason;
};

static _Thread_local bool is_running;

static bool names_members(const char *value) { return value && strncasecmp(value, "gcomm://", 8) == 0 && value[8] && value[8] != '?'; }

static bool is_address(const char *value) {
    static const struct address any = {.host = "localhost", .port = 1};
    return value && address_parse(value, &any, &(struct address){0});
}

static bool is_not_controlled(const char *value) {
    (void)value;
    return !settings.auto_increment_control || !key_step_is_per_member();
}

static bool leaves_sessions(const char *value) {
    return !value || !isdigit((unsigned char)*value) || strtoull(value, NULL, 10) >= settings.appliers + OTHER_SESSIONS;
}

// SET PERSIST has had the provider judge the options. SET PERSIST_ONLY asks nobody.
static bool were_options_checked(const char *value) {
    (void)value;
    return persisted_options_prepared() != NULL;
}

static const char NOT_AN_ADDRESS[] = "a node starts only with host or host:port";
static const char SET_BY_VIEWS[] = "each view sets it while a member has release 1.0.0. Upgrade that member first";

static const struct rule rules[] = {
    {"gtid_mode", "|ON|3|", NULL, true, "a node starts only with ON"},
    {"enforce_gtid_consistency", YES, NULL, true, "a node starts only with ON"},
    {"binlog_format", "|ROW|2|", NULL, false, "a node starts only with ROW"},
    {"binlog_row_image", "|FULL|2|", NULL, false, "a node starts only with FULL"},
    {"binlog_row_value_options", "||0|", NULL, false, "a node starts only with ''"},
    {"binlog_transaction_compression", NO, NULL, false, "a node starts only with OFF"},
    {"binlog_error_action", "|ABORT_SERVER|1|", NULL, false, "a node starts only with ABORT_SERVER"},
    {"super_read_only", NO, NULL, false, "a node starts only with OFF. Use read_only"},
    {"performance_schema", YES, NULL, false, "a node starts only with ON"},
    {"max_connections", NULL, leaves_sessions, false, "a node needs at least 8 more than wsrep_slave_threads"},
    {"innodb_flush_log_at_trx_commit", "|1|2|", NULL, false, "a node runs only with 1 or 2"},
    {"replication_optimize_for_static_plugin_config", YES, NULL, false, "a node always runs with ON"},
    {"auto_increment_increment", NULL, is_not_controlled, false, SET_BY_VIEWS},
    {"auto_increment_offset", NULL, is_not_controlled, false, SET_BY_VIEWS},
    {"wsrep_cluster_address", NULL, names_members, true, "it must be gcomm:// and the addresses of the nodes"},
    {"wsrep_node_address", NULL, is_address, false, NOT_AN_ADDRESS},
    {"wsrep_node_incoming_address", NULL, is_address, false, NOT_AN_ADDRESS},
    {"wsrep_sst_receive_address", NULL, is_address, false, NOT_AN_ADDRESS},
    {"wsrep_new_cluster", NO, NULL, false, "every start would begin a cluster. Start the server once with --wsrep-new-cluster"},
    {"wsrep_on", YES, NULL, true, "it follows from wsrep_cluster_address"},
    {"wsrep_desync", "|", NULL, false, "it ends with the server. Use SET GLOBAL"},
    {"wsrep_provider_options", NULL, were_options_checked, true,
     "only SET PERSIST with a text can check options. Write those that need a restart into my.cnf; RESET PERSIST removes the others"},
};

static bool refuse(const struct rule *rule, const char *value) {
    server_raise(ER_WRONG_VALUE_FOR_VAR, "Variable '%s' can't be persisted with the value of '%.80s': %s", rule->variable,
                 value ? value : "an expression", rule->reason);
    return false;
}

static bool is_listed(const char *values, const char *value) {
    const size_t length = strlen(value);
    for (const char *bar = values; bar[1]; bar = strchr(bar + 1, '|')) {
        if (strcspn(bar + 1, "|") == length && strncasecmp(bar + 1, value, length) == 0) {
            return true;
        }
    }
    return false;
}

static bool admits_assignment(const struct audit_variable *assignment) {
    char literal[VALUE_BYTES] = "";
    const bool is_literal = assignment->value.at && assignment->value.length < sizeof literal;
    const char *value = is_literal ? memcpy(literal, assignment->value.at, assignment->value.length) : NULL;
    for (const struct rule *rule = rules; rule < rules + sizeof rules / sizeof *rules; rule++) {
        const size_t length = strlen(rule->variable);
        if (assignment->name.length == length && strncasecmp(assignment->name.at, rule->variable, length) == 0) {
            return (rule->values ? value && is_listed(rule->values, value) : rule->accepts(value)) || refuse(rule, value);
        }
    }
    return true;
}

static bool is_word_character(char c) { return isalnum((unsigned char)c) || c == '_'; }

// The place after the next whole `word` from `at` on, or NULL. A word in a string or a comment counts, too: that only refuses more.
static const char *after_word(const struct audit_query *query, const char *at, const char *word) {
    const size_t length = strlen(word);
    const char *end = query->text + query->length;
    for (; (size_t)(end - at) >= length; at++) {
        // A digit before it may be the version of a comment.
        if ((at == query->text || !(isalpha((unsigned char)at[-1]) || at[-1] == '_')) && strncasecmp(at, word, length) == 0 &&
            (at + length == end || !is_word_character(at[length]))) {
            return at + length;
        }
    }
    return NULL;
}

static bool assigns_default(const struct audit_query *query, const char *variable) {
    static const char word[] = "DEFAULT";
    const char *end = query->text + query->length;
    for (const char *at = query->text; (at = after_word(query, at, variable));) {
        while (at < end && !is_word_character(*at) && *at != '\'' && *at != ',') {
            at++;
        }
        if ((size_t)(end - at) >= sizeof word - 1 && strncasecmp(at, word, sizeof word - 1) == 0) {
            return true;
        }
    }
    return false;
}

// The audit event of an assignment tells no scope, and there is none for DEFAULT. Both must be read from the text.
static bool admits_statement(const struct audit_query *query) {
    if (!query->text || (!after_word(query, query->text, "PERSIST") && !after_word(query, query->text, "PERSIST_ONLY"))) {
        return true;
    }
    for (const struct rule *rule = rules; rule < rules + sizeof rules / sizeof *rules; rule++) {
        if (rule->refuses_default && assigns_default(query, rule->variable)) {
            return refuse(rule, "DEFAULT");
        }
    }
    is_running = true;
    return true;
}

bool persist_admits(int event_class, const void *event) {
    if (!settings.is_on || sql_is_own_thread()) {
        return true;
    }
    if (event_class == AUDIT_VARIABLE) {
        return !is_running || admits_assignment(event);
    }
    const struct audit_query *query = event;
    const bool is_set = event_class == AUDIT_QUERY && kind_of_command(query->command) == STATEMENT_SET;
    if (is_running && (is_set || event_class != AUDIT_QUERY)) { // a statement that fails early has only the end of its command
        is_running = false;
        persisted_options_finish();
    }
    return !is_set || !(query->subclass & AUDIT_QUERY_START) || admits_statement(query);
}

bool persist_is_running(void) { return is_running; }
