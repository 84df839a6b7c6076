// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "snapshot.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>

static const char METHOD[] = "clone";

bool snapshot_make_secret(char secret[SECRET_DIGITS + 1]) {
    uint8_t bytes[SECRET_DIGITS / 2];
    if (getrandom(bytes, sizeof bytes, 0) != sizeof bytes) {
        return false;
    }
    for (size_t i = 0; i < sizeof bytes; i++) {
        snprintf(secret + 2 * i, 3, "%02x", bytes[i]);
    }
    return true;
}

void snapshot_add_request(const struct snapshot_request *request, struct text *to) {
    text_add(to, METHOD, sizeof METHOD);
    text_format(to, "%s/%s/%s", request->address.text, request->greeting, request->password);
    text_add(to, "", 1);
}

bool snapshot_read_request(const void *bytes, size_t length, struct snapshot_request *request) {
    char address[HOST_BYTES];
    const char *text = bytes;
    return length > sizeof METHOD && memcmp(text, METHOD, sizeof METHOD) == 0 && text[length - 1] == 0 &&
           sscanf(text + sizeof METHOD, "%255[^/]/%32[0-9a-f]/%32[0-9A-Za-z.]", address, request->greeting, request->password) == 3 &&
           address_parse(address, &(struct address){0}, &request->address);
}

bool snapshot_check(struct sql *sql, int64_t began_ms, bool *is_complete) {
    *is_complete = false;
    if (!began_ms) {
        return true;
    }
    char *found = sql_value(sql, "SELECT 1 FROM performance_schema.clone_status WHERE state = 'Completed' AND destination = "
                                 "'LOCAL INSTANCE' AND UNIX_TIMESTAMP(begin_time) * 1000 >= %lld", (long long)began_ms - 1);
    *is_complete = found && *found;
    free(found);
    return !sql->error;
}

// The clone plugin compares versions, plugins and settings before it begins a stage. Its first stage drops the data.
enum clone_stage snapshot_failed_at(struct sql *sql, int64_t began_ms) {
    char *begun = sql_value(sql, "SELECT COUNT(*) FROM performance_schema.clone_progress WHERE UNIX_TIMESTAMP(begin_time) * 1000 >= %lld",
                            (long long)began_ms - 1);
    const enum clone_stage stage = !begun                    ? CLONE_COPYING
                                   : strcmp(begun, "0") == 0 ? CLONE_CHECKING
                                   : strcmp(begun, "1") == 0 ? CLONE_DROPPING
                                                             : CLONE_COPYING;
    free(begun);
    return stage;
}
