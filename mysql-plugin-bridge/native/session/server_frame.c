// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "server_frame.h"

#include "base/frames.h"
#include "base/provider.h"
#include "base/symbols.h"
#include "mariadb/gtid_domain.h"
#include "session.h"

#include <stdio.h>

enum { SERVER_BODY = 6, PRODUCT_MAX = 64 };

// As a str, without what a packager has added to the version. Its length; 0: the server does not say.
static size_t put_product(uint8_t *at) {
    const char *version = symbol_address(SYMBOL_SERVER_VERSION);
    if (!version) {
        return 0;
    }
    const char *kind = strstr(version, "MariaDB") ? "MariaDB" : has_plugin() ? "MySQL" : "MySQL-wsrep";
    const int length = snprintf((char *)at + 4, PRODUCT_MAX, "%s %.*s", kind, (int)(strspn(version, "0123456789.") % 32), version);
    put_u32(at, (uint32_t)length);
    return 4 + (size_t)length;
}

bool describe_server(struct provider *p, int fd) {
    uint8_t frame[FRAME_HEADER_LENGTH + SERVER_BODY + 4 + PRODUCT_MAX];
    size_t length = FRAME_HEADER_LENGTH + SERVER_BODY;
    length += put_product(frame + length);
    frame_header(frame, (uint32_t)length, FRAME_SERVER, 0);
    put_u16(frame + 6, FRAME_SERVER_REQUIRED | FRAME_SERVER_REPORTS_OUTCOMES | FRAME_SERVER_TAKES_ROOM | FRAME_SERVER_TAKES_TAKEOVER |
                           FRAME_SERVER_TAKES_LOCKS | (has_plugin() ? FRAME_SERVER_TAKES_VERSIONS : FRAME_SERVER_TAKES_DDL));
    uint8_t *body = frame + FRAME_HEADER_LENGTH;
    body[0] = (uint8_t)(p->args.proto_ver > 0 && p->args.proto_ver < 255 ? p->args.proto_ver : 4);
    put_u32(body + 1, gtid_domain());
    body[5] = gtid_domain_is_certain();
    struct iovec iov = {.iov_base = frame, .iov_len = length};
    return session_write(p->session, fd, &iov, 1);
}

void describe_again(struct provider *p) {
    struct session *s = p->session;
    pthread_mutex_lock(&s->write_lock);
    const int fd = atomic_load(&s->fd);
    if (fd >= 0) {
        (void)describe_server(p, fd); // a connection that broke is the reader's, and the next one begins with it
    }
    pthread_mutex_unlock(&s->write_lock);
}
