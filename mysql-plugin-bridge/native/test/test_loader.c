// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Servers that Carillon does not work with, or only with other settings. This program exports what Percona's does.
#include "base/provider.h"
#include "check.h"

#include <string.h>
#include <unistd.h>

EXPORT unsigned long pxc_strict_mode;
unsigned long pxc_strict_mode = 1;

int wsrep_loader(wsrep_t *w);
int wsrep_init_tls_service_v1(const void *service);
int wsrep_init_thread_service_v1(const void *service);

static int refuse_percona(void) {
    wsrep_t w = {0};
    const int result = wsrep_loader(&w);
    CHECK(!w.init);
    return result;
}

static int refuse_tls(void) { return wsrep_init_tls_service_v1(NULL); }

// `refuse` fails, and says in the server's log what to do.
static void says(int (*refuse)(void), const char *what) {
    int ends[2];
    char text[1024];
    CHECK(pipe(ends) == 0);
    const int log = dup(2);
    CHECK(log >= 0 && dup2(ends[1], 2) == 2);
    const int result = refuse();
    CHECK(dup2(log, 2) == 2 && close(log) == 0 && close(ends[1]) == 0);
    const ssize_t length = read(ends[0], text, sizeof text - 1);
    CHECK(length > 0 && close(ends[0]) == 0);
    text[length] = 0;
    CHECK(result != 0 && strstr(text, what) && strchr(text, '\n') == text + length - 1);
}

int main(void) {
    says(refuse_percona, "[ERROR] WSREP: Carillon does not work with Percona XtraDB Cluster");
    says(refuse_tls, "wsrep_ssl_mode=PROVIDER");
    CHECK(wsrep_init_thread_service_v1(NULL) == 0);
    puts("loader: ok");
    return 0;
}
