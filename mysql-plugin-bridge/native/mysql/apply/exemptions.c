// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "exemptions.h"

#include "annotation.h"

#include <string.h>

bool exemption_exists(unsigned error, const struct text *annotation) {
    return error == ER_BINLOG_UNSAFE_ROUTINE || error == ER_NOT_VALID_PASSWORD ||
           (error == ER_NONEXISTING_GRANT && annotation_value(annotation, "partial_revokes"));
}

struct assignments {
    struct text lowering;
    struct text *undo;
};

static void on_policy(void *context, const char *const *fields) {
    struct assignments *all = context;
    text_format(&all->lowering, "%s GLOBAL %s = 0", all->lowering.length ? "," : "SET", fields[0]);
    text_format(all->undo, "%s GLOBAL %s = %s", all->undo->length ? "," : "SET", fields[0], fields[1]);
}

// Passwords travel as hashes, which no policy judges; but an account without a password has none. The length comes last, because the
// server keeps it above the sum of the counts.
static bool lift_password_policy(struct sql *sql, struct text *undo) {
    struct assignments all = {.undo = undo};
    const bool ok = sql_select(sql, on_policy, &all, "%s", "SELECT variable_name, variable_value FROM performance_schema.global_variables "
                               "WHERE variable_name LIKE 'validate_password%count' OR variable_name LIKE 'validate_password_policy' OR "
                               "variable_name LIKE 'validate_password_length' ORDER BY variable_name LIKE '%length'") &&
                    (all.lowering.length == 0 || sql_run_built(sql, &all.lowering));
    text_free(&all.lowering);
    return ok;
}

bool exemption_begin(struct sql *sql, unsigned error, struct text *undo) {
    if (error == ER_NOT_VALID_PASSWORD) {
        return lift_password_policy(sql, undo);
    }
    if (error == ER_NONEXISTING_GRANT) { // the server does not let it be switched off while a partial revoke exists
        server_log(WSREP_LOG_WARN, "Another node has revoked a privilege with partial_revokes=ON, so this server switches that on, too. "
                   "Set it in my.cnf on all nodes");
        return sql_run(sql, "SET GLOBAL partial_revokes = ON");
    }
    text_format(undo, "SET GLOBAL log_bin_trust_function_creators = OFF");
    return sql_run(sql, "SET GLOBAL log_bin_trust_function_creators = ON");
}

void exemption_end(struct sql *sql, struct text *undo) {
    const unsigned error = sql->error;
    char message[sizeof sql->message];
    memcpy(message, sql->message, sizeof message);
    if (undo->length > 0 && !sql_run_text(sql, undo->at, undo->length)) {
        if (strstr(undo->at, "log_bin_trust_function_creators")) {
            server_log(WSREP_LOG_WARN, "log_bin_trust_function_creators stays ON: %s", sql->message);
        } else {
            server_log(WSREP_LOG_WARN, "The password policy stays lifted: %s. Run %s", sql->message, undo->at);
        }
    }
    sql->error = error;
    memcpy(sql->message, message, sizeof message);
    text_free(undo);
}
