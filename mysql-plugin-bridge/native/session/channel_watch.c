// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The server's files tell how many channels there are, so a server without channels is never queried. The query can wait for locks of the
// server, and therefore has a thread of its own.
#include "channel_watch.h"

#include "base/frames.h"
#include "base/park.h"
#include "base/provider.h"
#include "base/symbols.h"
#include "base/text.h"
#include "health.h"
#include "mariadb/local_query.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#define WATCH_PERIOD (2000 * MS)

enum { LINE_OF_SOURCE_HOST = 4 };

// Counts the lines from `first` to `last` that are not empty. A relative path begins at the data directory, where the server runs.
static long filled_lines(const char *path, long first, long last) {
    FILE *file = fopen(path, "re");
    if (!file) {
        return 0;
    }
    long count = 0;
    char line[PATH_MAX];
    for (long number = 1; number <= last && fgets(line, sizeof line, file); number++) {
        count += number >= first && line[0] != '\n';
    }
    (void)fclose(file);
    return count;
}

// master.info describes the channel without a name, and multi-master.info beside it lists the others.
static long configured_channels(void) {
    const char *path = *(const char **)symbol_address(SYMBOL_MASTER_INFO_FILE);
    const char *slash = strrchr(path, '/');
    const char *name = slash ? slash + 1 : path;
    char list[PATH_MAX];
    (void)snprintf(list, sizeof list, "%.*smulti-%s", (int)(name - path), path, name);
    return filled_lines(path, LINE_OF_SOURCE_HOST, LINE_OF_SOURCE_HOST) + filled_lines(list, 1, LONG_MAX);
}

// A query that fails leaves the state as it was, until the next one.
static enum replica_state state_after(enum replica_state former) {
    static const char query[] = "SELECT CONCAT(COUNT(*), ' ', IFNULL(SUM(command = 'Slave_IO' AND state LIKE '%connect%'), 0)) "
                                "FROM information_schema.processlist WHERE command IN ('Slave_IO', 'Slave_SQL')";
    const long channels = configured_channels();
    if (channels == 0) {
        return REPLICA_NONE;
    }
    enum replica_state state = former;
    struct text answer = {0};
    if (local_query(query, &answer) && !answer.failed && answer.length > 0) {
        char *rest;
        const long threads = strtol(answer.at, &rest, 10);
        const long connecting = strtol(rest, NULL, 10);
        if (threads == 0 && (former == REPLICA_NONE || former == REPLICA_STANDBY)) {
            state = REPLICA_STANDBY; // operators prepare the channel on all nodes, and start it on one
        } else if (threads < 2 * channels) {
            state = REPLICA_STOPPED;
        } else {
            state = connecting > 0 ? REPLICA_CONNECTING : REPLICA_RUNNING;
        }
    }
    text_free(&answer);
    return state;
}

static void *watch_main(void *argument) {
    struct health *health = ((struct provider *)argument)->health;
    while (!atomic_load(&health->channels.stop)) {
        uint32_t known;
        if (health_read(&known) & FRAME_HEALTH_ACCEPTS) {
            health->notices.replica = state_after(health->notices.replica);
        }
        park(&health->channels.stop, 0, now_ns() + WATCH_PERIOD);
    }
    return NULL;
}

void channel_watch_begin(struct provider *p) {
    struct channel_watch *watch = &p->health->channels;
    if (watch->started || !server_is_mariadb() || !symbol_address(SYMBOL_MASTER_INFO_FILE) || !local_query_is_possible()) {
        return;
    }
    const int failed = thread_start(&watch->thread, watch_main, p);
    watch->started = !failed;
    if (failed) {
        provider_log(p, WSREP_LOG_ERROR, "No thread to report the server's health: status does not show its replication channels (%s)",
                     strerror(failed));
    }
}

void channel_watch_stop(struct provider *p) {
    struct channel_watch *watch = &p->health->channels;
    if (watch->started) {
        atomic_store(&watch->stop, 1);
        unpark(&watch->stop);
        pthread_join(watch->thread, NULL);
        watch->started = false;
    }
}
