// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "failed_write_set.h"

#include "base/protections.h"
#include "vtable.h"

#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { ACCOUNT_BYTES = 4096 };

// The server's wsrep::mutable_buffer is a std::vector<char>.
struct error_buffer {
    const char *begin;
    const char *end;
};

static struct {
    int (*pass_over)(void *applier, const void *handle, const void *meta, struct error_buffer *error);
    void *(*session)(void);
    unsigned long (*session_id)(const void *session);
    const char *const *directory;
    bool (*puts_off)(unsigned error, const char *message);
    bool has_stand_in;
} server;

static _Thread_local unsigned long failed_session;

// A client's values can stand in a message, so only the end of the account is believed.
unsigned failed_write_set_error(const char *account, char *message, unsigned size) {
    static const char mark[] = " Error_code: ";
    const char *last = NULL;
    for (const char *at = account; (at = strstr(at, mark)); at++) {
        last = at;
    }
    char *end = NULL;
    const unsigned long error = last ? strtoul(last + sizeof mark - 1, &end, 10) : 0;
    const char *first = strstr(account, mark);
    account += *account == ' ';
    const int length = !first ? (int)strlen(account) : first > account ? (int)(first - account) - (first[-1] == ',') : 0;
    snprintf(message, size, "%.*s", length, account);
    return end && strcmp(end, ";") == 0 ? (unsigned)error : 0;
}

static int pass_over(void *applier, const void *handle, const void *meta, struct error_buffer *error) {
    if (error->begin != error->end) {
        char account[ACCOUNT_BYTES];
        char message[200];
        snprintf(account, sizeof account, "%.*s", (int)(error->end - error->begin), error->begin);
        failed_session = server.session_id(server.session());
        if (server.puts_off(failed_write_set_error(account, message, sizeof message), message)) {
            return 0;
        }
    }
    return server.pass_over(applier, handle, meta, error);
}

static void stand_in(void) {
    server.has_stand_in = symbol_bind(&server.pass_over, SYMBOL_APPLIER_PASS_OVER) && symbol_bind(&server.session, SYMBOL_CURRENT_THD) &&
                          symbol_bind(&server.session_id, SYMBOL_THD_GET_THREAD_ID) &&
                          symbol_bind(&server.directory, SYMBOL_WSREP_DATA_HOME_DIR) &&
                          vtable_replace(SYMBOL_APPLIER_VTABLE, SYMBOL_APPLIER_PASS_OVER, (void *)pass_over);
    protection_set(PROTECTION_APPLY_RETRIES, server.has_stand_in);
}

void failed_write_set_init(bool (*puts_off)(unsigned error, const char *message)) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    server.puts_off = puts_off;
    if (server_is_mariadb()) {
        pthread_once(&once, stand_in);
    }
}

void failed_write_set_remove_dump(int64_t seqno) {
    if (server.has_stand_in) {
        char path[PATH_MAX];
        snprintf(path, sizeof path, "%s/GRA_%lu_%lld_v2.log", *server.directory, failed_session, (long long)seqno);
        unlink(path); // there is none if the disk had no room for it
    }
}
