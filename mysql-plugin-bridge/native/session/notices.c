// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "notices.h"

#include "base/frames.h"
#include "base/lease.h"
#include "base/protections.h"
#include "base/provider.h"
#include "base/scheduler_role.h"
#include "base/suspects.h"
#include "base/symbols.h"
#include "base/text.h"
#include "guard/guard.h"
#include "session.h"
#include "write_set/mixed.h"

#include <sys/socket.h>

// A pause is shared by all who lock the server and outlasts the first of them, so the metadata lock knows the holder better.
static void put_lock(struct frame_out *out, const struct notices *notices) {
    const struct backup_lock pause = atomic_load(&notices->pause);
    const struct backup_lock metadata = atomic_load(&notices->metadata_lock);
    frame_put_u8(out, (uint8_t)(pause.kind != BACKUP_LOCK_NONE ? pause.kind : metadata.kind));
    frame_put_u32(out, metadata.kind != BACKUP_LOCK_NONE ? metadata.connection : pause.connection);
}

static pthread_mutex_t stall_lock = PTHREAD_MUTEX_INITIALIZER;

void notices_set_stall(struct notices *notices, const struct stall_notice *stall) {
    pthread_mutex_lock(&stall_lock);
    notices->stall = *stall;
    pthread_mutex_unlock(&stall_lock);
}

static void put_stall(struct frame_out *out, const struct stall_notice *stall) {
    pthread_mutex_lock(&stall_lock);
    frame_put_u8(out, (uint8_t)stall->kind);
    frame_put_u32(out, stall->seconds);
    frame_put_u32(out, stall->client);
    frame_put_text(out, stall->text);
    pthread_mutex_unlock(&stall_lock);
}

void notices_send(struct provider *p, const struct notices *notices) {
    struct text table = {0};
    struct text protections = {0};
    lease_add_interrupted_table(p->lease, &table);
    protections_describe_off(&protections);
    struct frame_out out;
    frame_begin(&out, FRAME_NOTICES, 0);
    frame_put_text(&out, table.at ? table.at : "");
    frame_put_text(&out, protections.at ? protections.at : "");
    frame_put_u8(&out, (uint8_t)atomic_load(&notices->replica));

    struct session *s = p->session;
    pthread_mutex_lock(&s->write_lock);
    put_lock(&out, notices); // read here, so that an older state never follows a newer one
    if (s->takes_stalls) {
        put_stall(&out, &notices->stall);
    }
    const int fd = atomic_load_explicit(&s->fd, memory_order_relaxed);
    if (fd >= 0 && !table.failed && !protections.failed && frame_end(&out)) {
        (void)!send(fd, out.bytes, out.length, MSG_DONTWAIT | MSG_NOSIGNAL); // a Unix socket takes a few kilobytes whole or not at all
    }
    pthread_mutex_unlock(&s->write_lock);
    frame_out_free(&out);
    text_free(&protections);
    text_free(&table);
}

void notices_send_suspects(struct provider *p) {
    const char *const *sql_socket = symbol_address(SYMBOL_MYSQLD_UNIX_PORT);
    struct frame_out out;
    frame_begin(&out, FRAME_SUSPECTS, 0);
    frame_put_text(&out, sql_socket && *sql_socket ? *sql_socket : "");
    const size_t length = suspects_put(&out);

    struct session *s = p->session;
    pthread_mutex_lock(&s->write_lock);
    const int fd = atomic_load_explicit(&s->fd, memory_order_relaxed);
    const bool is_sent = fd >= 0 && frame_end(&out) && send(fd, out.bytes, out.length, MSG_DONTWAIT | MSG_NOSIGNAL) > 0;
    pthread_mutex_unlock(&s->write_lock);
    suspects_remove(is_sent ? length : 0);
    frame_out_free(&out);
}

void notices_send_facts(struct provider *p) {
    struct text facts = {0};
    guard_add_facts(&facts);
    // A guard takes a node whose facts lack its own for an older one, so MySQL tells nothing beside MariaDB.
    if (has_plugin() ? !p->mixed->is_on : facts.length > 0) {
        text_format(&facts, " " SCHEDULER_FACT "=%d", scheduler_role.shown == SCHEDULER_ON);
    }
    struct frame_out out;
    frame_begin(&out, FRAME_FACTS, 0);
    frame_put_str(&out, facts.at ? facts.at : "", facts.length);

    struct session *s = p->session;
    pthread_mutex_lock(&s->write_lock);
    const int fd = atomic_load_explicit(&s->fd, memory_order_relaxed);
    if (fd >= 0 && facts.length > 0 && !facts.failed && frame_end(&out)) {
        (void)!send(fd, out.bytes, out.length, MSG_DONTWAIT | MSG_NOSIGNAL); // as above
    }
    pthread_mutex_unlock(&s->write_lock);
    frame_out_free(&out);
    text_free(&facts);
}
