// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The account by which a joiner clones its donor. It exists on the donor alone, and for one clone.
#include "base/symbols.h"
#include "snapshot.h"

#include <stdlib.h>
#include <string.h>

enum { SALT_LENGTH = 20, DIGEST_LENGTH = 43, DIGEST_OFFSET = 3 + SALT_LENGTH + 1, ROUNDS = 5000, CRYPT_BYTES = 256 };

typedef char *crypt_function(char *out, size_t room, const char *password, size_t length, const char *salt, const char **parameters,
                             unsigned *rounds);

// A password policy does not judge a hash, and no password could satisfy every policy. The server's own function gives "$5$salt$digest".
static void add_authentication(const char *password, struct text *clause) {
    crypt_function *hash = (crypt_function *)symbol_address(SYMBOL_MY_CRYPT_GENHASH);
    char salt[SECRET_DIGITS + 1];
    char hashed[CRYPT_BYTES] = "";
    if (hash && snapshot_make_secret(salt)) {
        salt[SALT_LENGTH] = 0;
        hash(hashed, sizeof hashed - 1, password, strlen(password), salt, NULL, &(unsigned){ROUNDS});
    }
    if (strlen(hashed) == DIGEST_OFFSET + DIGEST_LENGTH) {
        text_format(clause, "WITH caching_sha2_password AS '$A$%03X$%s%s'", ROUNDS / 1000, salt, hashed + DIGEST_OFFSET);
    } else {
        text_format(clause, "BY '%s'", password); // a build without that function
    }
}

// Where joiners verify their donors, a clone needs TLS, and the certificate that a rotation may have replaced since the server's start.
static bool add_tls(struct sql *sql, struct text *clause) {
    char *verifies = sql_value(sql, "SELECT COUNT(*) = 2 FROM performance_schema.global_variables "
                                    "WHERE VARIABLE_NAME IN ('clone_ssl_ca', 'ssl_cert') AND VARIABLE_VALUE <> ''");
    if (!verifies) {
        return false;
    }
    if (*verifies == '1') {
        text_format(clause, " REQUIRE SSL");
        if (!sql_run(sql, "ALTER INSTANCE RELOAD TLS")) {
            server_log(WSREP_LOG_INFO, "The joiner is shown the certificate that this server has read earlier: %s", sql->message);
        }
    }
    free(verifies);
    return true;
}

bool snapshot_account_create(struct sql *sql, const struct snapshot_request *request) {
    struct text clause = {0};
    add_authentication(request->password, &clause);
    // CONNECTION_ADMIN lets the joiner in while the donor is in offline_mode, or has no connection to spare.
    const bool ok = sql_run(sql, "SET sql_log_bin = 0") && add_tls(sql, &clause) &&
                    sql_run(sql, "CREATE USER '" SNAPSHOT_ACCOUNT "%.*s' IDENTIFIED %s PASSWORD EXPIRE NEVER", SNAPSHOT_ACCOUNT_DIGITS,
                            request->greeting, clause.failed ? "" : clause.at) &&
                    sql_run(sql, "GRANT BACKUP_ADMIN, CONNECTION_ADMIN ON *.* TO '" SNAPSHOT_ACCOUNT "%.*s'", SNAPSHOT_ACCOUNT_DIGITS,
                            request->greeting);
    text_free(&clause);
    return ok;
}

bool snapshot_account_drop(struct sql *sql, const struct snapshot_request *request) {
    return sql_run(sql, "SET sql_log_bin = 0") &&
           sql_run(sql, "DROP USER IF EXISTS '" SNAPSHOT_ACCOUNT "%.*s'", SNAPSHOT_ACCOUNT_DIGITS, request->greeting);
}
