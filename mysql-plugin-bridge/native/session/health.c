// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Tells the sidecar regularly how the server is, so that a load balancer's question never reaches the server. A server that is stopped, or
// whose memory cannot be read, falls silent. A thread of its own: the session's reader must not wait for locks of the server.
#include "health.h"

#include "base/frames.h"
#include "base/lease.h"
#include "base/log_encryption.h"
#include "base/park.h"
#include "base/provider.h"
#include "base/symbols.h"
#include "mariadb/proxied_hosts.h"
#include "mariadb/vouched_logins.h"
#include "retry_notice.h"
#include "session.h"

#include <sys/socket.h>

#define HEALTH_PERIOD (250 * MS)

struct variable {
    const void *at;
    size_t width; // 0: the server does not export it
};

// The width of a variable differs between series: read_only is a truth value in 10.11, and a number later. The symbol says it.
static struct variable find_variable(enum symbol symbol) { return (struct variable){symbol_address(symbol), symbol_size(symbol)}; }

// Acquiring, since callers go on to read what the server has set up before it said that it has started.
static bool read_variable(struct variable variable, uint64_t *value) {
    const void *at = variable.at;
    switch (variable.width) {
    case 1: *value = __atomic_load_n((const uint8_t *)at, __ATOMIC_ACQUIRE); return true;
    case 4: *value = __atomic_load_n((const uint32_t *)at, __ATOMIC_ACQUIRE); return true;
    case 8: *value = __atomic_load_n((const uint64_t *)at, __ATOMIC_ACQUIRE); return true;
    default: return false;
    }
}

static const struct {
    enum symbol variable;
    uint32_t bit;
} shown[] = {
    {SYMBOL_MYSQLD_SERVER_STARTED, FRAME_HEALTH_ACCEPTS},
    {SYMBOL_OPT_READONLY, FRAME_HEALTH_READ_ONLY}, // what statements obey; read_only is what was last asked for
    {SYMBOL_WSREP_REJECT_QUERIES, FRAME_HEALTH_REJECTS},
    {SYMBOL_WSREP_SST_DONOR_REJECTS_QUERIES, FRAME_HEALTH_DONOR_REJECTS},
    {SYMBOL_OFFLINE_MODE, FRAME_HEALTH_OFFLINE}, // only MySQL has it
    {SYMBOL_WSREP_ON, FRAME_HEALTH_REPLICATES}, // the global wsrep_on, which only MariaDB has
};

static struct variable variables[sizeof shown / sizeof *shown];
static struct variable stops;

// Once only: symbol_size walks all symbols of the server, which takes a third of a millisecond.
static void find_variables(void) {
    for (size_t i = 0; i < sizeof shown / sizeof *shown; i++) {
        variables[i] = find_variable(shown[i].variable);
    }
    stops = find_variable(SYMBOL_ABORT_LOOP);
}

static pthread_once_t looked_for = PTHREAD_ONCE_INIT;

bool health_shuts_down(void) {
    pthread_once(&looked_for, find_variables);
    uint64_t value;
    return read_variable(stops, &value) && value;
}

uint32_t health_read(uint32_t *known) {
    pthread_once(&looked_for, find_variables);
    uint32_t set = 0;
    uint64_t value;
    *known = 0;
    for (size_t i = 0; i < sizeof shown / sizeof *shown; i++) {
        if (read_variable(variables[i], &value)) {
            *known |= shown[i].bit;
            set |= value ? shown[i].bit : 0;
        }
    }
    if (health_shuts_down()) {
        *known |= FRAME_HEALTH_ACCEPTS;
        set &= ~(uint32_t)FRAME_HEALTH_ACCEPTS;
    }
    if (has_plugin()) {
        *known |= FRAME_HEALTH_READY | FRAME_HEALTH_REJECTS | FRAME_HEALTH_DONOR_REJECTS;
        set |= plugin_traits.health();
    }
    // bool wsrep_ready_get(): the variable behind it is hidden.
    bool (*ready)(void) = (bool (*)(void))symbol_address(SYMBOL_WSREP_READY_GET);
    if (ready) {
        *known |= FRAME_HEALTH_READY;
        set |= ready() ? FRAME_HEALTH_READY : 0;
    }
    return set;
}

static void tell(struct provider *p) {
    struct session *s = p->session;
    uint8_t frame[FRAME_HEADER_LENGTH + 8];
    uint32_t known;
    uint32_t set = health_read(&known);
    if (lease_is_held(p->lease, 0)) {
        known |= FRAME_HEALTH_LEASED | FRAME_HEALTH_LEASE_DRAINS;
        set |= FRAME_HEALTH_LEASED | (lease_is_held(p->lease, LEASE_DRAINS) ? FRAME_HEALTH_LEASE_DRAINS : 0);
    }
    if (atomic_load(&p->inconsistent)) { // a sidecar that has taken another's place cannot know it otherwise
        known |= FRAME_HEALTH_HAS_LEFT;
        set |= FRAME_HEALTH_HAS_LEFT;
    }
    if (set & FRAME_HEALTH_ACCEPTS) { // its plugins are loaded, and not yet unloaded
        log_encryption_ask_mariadb(p);
        vouched_logins_prepare(); // the server holds the lock of its list of plugins only for moments
        proxied_hosts_prepare();
        notices_send_facts(p);
    }
    frame_header(frame, sizeof frame, FRAME_HEALTH, 0);
    put_u32(frame + FRAME_HEADER_LENGTH, known);
    put_u32(frame + FRAME_HEADER_LENGTH + 4, set);
    pthread_mutex_lock(&s->write_lock);
    const int fd = atomic_load_explicit(&s->fd, memory_order_relaxed);
    if (fd >= 0) {
        // A full socket takes nothing of it: the next one is soon. One that broke is the reader's.
        (void)!send(fd, frame, sizeof frame, MSG_DONTWAIT | MSG_NOSIGNAL);
    }
    pthread_mutex_unlock(&s->write_lock);
}

static void *health_main(void *argument) {
    struct provider *p = argument;
    struct health *health = p->health;
    while (!atomic_load(&health->stop)) {
        const uint32_t seen = atomic_load(&health->wake);
        tell(p);
        notices_send(p, &health->notices);
        notices_send_suspects(p);
        retry_notice_send(p);
        park(&health->wake, seen, now_ns() + HEALTH_PERIOD);
    }
    return NULL;
}

static void wake(struct health *health) {
    atomic_fetch_add(&health->wake, 1);
    unpark(&health->wake);
}

void health_begin(struct provider *p) {
    struct health *health = p->health;
    if (health->started) {
        wake(health);
        return;
    }
    const int failed = thread_start(&health->thread, health_main, p);
    health->started = !failed;
    if (failed) {
        provider_log(p, WSREP_LOG_ERROR, "No thread to report the server's health: load balancers see only the node's state (%s)",
                     strerror(failed));
    }
}

void health_stop(struct provider *p) {
    struct health *health = p->health;
    if (health->started) {
        atomic_store(&health->stop, true);
        wake(health);
        pthread_join(health->thread, NULL);
        health->started = false;
    }
}
