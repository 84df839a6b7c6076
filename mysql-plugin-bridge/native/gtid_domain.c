// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The domain of the GTIDs that a server with wsrep_gtid_mode gives to write sets, the same on all servers.
#include "connection.h"
#include "incoming.h"

#include <dlfcn.h>
#include <stdio.h>
#include <sys/uio.h>

static _Atomic bool is_guess; // from the settings, which may differ between servers

// The object begins with the domain; a server that does not export it is left alone.
static uint32_t *domain_of_server(void) { return dlsym(RTLD_DEFAULT, "wsrep_gtid_server"); }

void gtid_domain_recovered(uint32_t recovered) {
    uint32_t *domain = domain_of_server();
    if (domain && recovered != 0) {
        *domain = recovered;
    }
}

// The server learns it from a snapshot's script, and from the position that systemd's unit recovers before a start. Where it has
// neither, since it only lacked some write sets, they would get domain 0 here and another one elsewhere (MDEV-32740). So the setting
// counts, until the group says what it has.
void gtid_domain_settle(void) {
    uint32_t *domain = domain_of_server();
    const uint32_t *setting = dlsym(RTLD_DEFAULT, "wsrep_gtid_domain_id");
    if (domain && setting && *domain == 0) {
        *domain = *setting;
        atomic_store(&is_guess, true);
    }
}

bool on_gtid_domain(struct incoming *f) {
    const uint32_t group = frame_get_u32(&f->in);
    if (!frame_read(&f->in)) {
        return false;
    }
    uint32_t *domain = domain_of_server();
    if (domain && group != 0) {
        if (*domain != group) {
            provider_log(f->p, WSREP_LOG_INFO, "GTIDs of write sets have the group's domain %u, not %u", group, *domain);
            *domain = group;
        }
        uint32_t *setting = dlsym(RTLD_DEFAULT, "wsrep_gtid_domain_id");
        if (setting) {
            *setting = group; // what SHOW VARIABLES says, as after a snapshot
        }
        atomic_store(&is_guess, false);
    }
    return true;
}

enum { SERVER_BODY = 6, PRODUCT_MAX = 64 };

// As a str, without what a packager has added to the version. Its length; 0: the server does not say.
static size_t put_product(uint8_t *at) {
    const char *version = dlsym(RTLD_DEFAULT, "server_version");
    if (!version) {
        return 0;
    }
    const char *kind = strstr(version, "MariaDB") ? "MariaDB" : has_plugin() ? "MySQL" : "MySQL-wsrep";
    const int length = snprintf((char *)at + 4, PRODUCT_MAX, "%s %.*s", kind, (int)(strspn(version, "0123456789.") % 32), version);
    put_u32(at, (uint32_t)length);
    return 4 + (size_t)length;
}

bool describe_server(struct provider *p, int fd) {
    const uint32_t *domain = domain_of_server();
    uint8_t frame[FRAME_HEADER_LENGTH + SERVER_BODY + 4 + PRODUCT_MAX];
    size_t length = FRAME_HEADER_LENGTH + SERVER_BODY;
    length += p->session.takes_product ? put_product(frame + length) : 0;
    frame_header(frame, (uint32_t)length, FRAME_SERVER, 0);
    put_u16(frame + 6, FRAME_SERVER_TAKES_WANTED | FRAME_SERVER_TAKES_OPTIONS);
    uint8_t *body = frame + FRAME_HEADER_LENGTH;
    body[0] = (uint8_t)(p->args.proto_ver > 0 && p->args.proto_ver < 255 ? p->args.proto_ver : 4);
    put_u32(body + 1, domain ? *domain : 0);
    body[5] = domain && *domain != 0 && !atomic_load(&is_guess);
    struct iovec iov = {.iov_base = frame, .iov_len = length};
    return !p->session.takes_server || session_write(&p->session, fd, &iov, 1);
}

void describe_again(struct provider *p) {
    struct session *s = &p->session;
    pthread_mutex_lock(&s->write_lock);
    const int fd = atomic_load(&s->fd);
    if (fd >= 0) {
        (void)describe_server(p, fd); // a connection that broke is the reader's, and the next one begins with it
    }
    pthread_mutex_unlock(&s->write_lock);
}
