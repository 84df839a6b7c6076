// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server's tc.log is removed where nothing can be in it, and never else.
#include "mariadb/coordinator.h"
#include "mock_server.h"
#include "wsrep/lifecycle.h"

#include <string.h>
#include <unistd.h>

enum { LENGTH = 24576 };

static char home[SCRATCH_LENGTH];
static char path[SCRATCH_LENGTH + 16];

// Whether a provider that is loaded leaves a file of `length` bytes that begins with `head`, and has `at` at byte `offset`.
static bool is_kept(size_t length, const char *head, size_t offset, char at) {
    static char content[LENGTH];
    memset(content, 0, sizeof content);
    memcpy(content, head, strlen(head));
    content[offset] = at;
    FILE *file = fopen(path, "w");
    CHECK(file && fwrite(content, 1, length, file) == length && fclose(file) == 0);
    const struct wsrep_init_args args = {.data_dir = home, .options = ""};
    struct provider *p = provider_create(&args);
    CHECK(p);
    coordinator_forget(p);
    provider_destroy(p);
    return unlink(path) == 0;
}

int main(void) {
    scratch_directory(home);
    snprintf(path, sizeof path, "%s/tc.log", home);
    CHECK(!is_kept(0, "", 0, 0));
    CHECK(!is_kept(LENGTH, "", 0, 0));
    CHECK(!is_kept(LENGTH, "A\x23\x05\x74\x02", 9000, 1)); // the server that wrote it ended in order
    CHECK(is_kept(LENGTH, "\xfe\x23\x05\x74\x02", 9000, 1));
    CHECK(is_kept(LENGTH, "\xfe\x23\x05\x74\x02", 0, '\xfe'));
    CHECK(is_kept(LENGTH, "", LENGTH - 1, 1)); // its first page is lost, and others are not
    CHECK(is_kept(LENGTH, "A transaction", 0, 'A'));
    CHECK(is_kept(3, "A\x23\x05", 0, 'A'));
    CHECK(rmdir(home) == 0);
    puts("coordinator: ok");
    return 0;
}
