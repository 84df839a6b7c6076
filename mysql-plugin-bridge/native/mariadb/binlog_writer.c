// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The leader of a group commit writes a GTID event, a session's cache and an XID event for each session, under the log's lock. The provider
// stands in for the function that writes the GTID event. There it writes nothing, but fills the cache with all up to the last XID event.
#include "binlog_writer.h"

#include "base/protections.h"
#include "binlog_cache.h"
#include "commit_settings.h"
#include "gtid_domain.h"
#include "vtable.h"
#include "write_set/log_image.h"

#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <unistd.h>

// Earlier series lack the last argument of both functions that write, and ignore it.
static struct {
    void *log;
    const unsigned long *checksum;
    void *(*current_session)(void);
    bool (*fails_to_write)(void *gtid_event, void *writer);
    bool (*fails_to_write_next)(void *log, void *session, bool is_alone, bool is_transactional, uint64_t commit_id, bool, bool, bool);
    bool (*find_last_gtid)(void *log, uint32_t domain, struct mariadb_gtid *gtid);
    int (*find_end)(void *log, struct binlog_place *place);
    void *(*find_variable)(const char *name, size_t length);
    const uint32_t *(*session_value)(void *variable, void *session, const void *base);
    void *domain_variable; // NULL: the provider cannot take GTIDs from the server's own sequence
    bool has_stand_in;
} server;

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct logged_commit *expected;
static _Thread_local bool only_counts;

static struct logged_commit *take(const void *session) {
    pthread_mutex_lock(&lock);
    struct logged_commit **link = &expected;
    while (*link && (*link)->session != session) {
        link = &(*link)->next;
    }
    struct logged_commit *found = *link;
    if (found) {
        *link = found->next;
    }
    pthread_mutex_unlock(&lock);
    return found;
}

// With wsrep_gtid_mode the server has taken the GTID of the last transaction. Without it, the server has taken that of the first one.
static bool take_gtids(const struct logged_commit *commit, struct mariadb_gtid *first) {
    bool are_taken = true;
    only_counts = true;
    for (uint32_t taken = 1; are_taken && !commit->has_cluster_gtids && taken < commit->transactions; taken++) {
        are_taken = !server.fails_to_write_next(server.log, commit->session, false, true, 0, false, false, false);
    }
    only_counts = false;
    if (!are_taken || !server.find_last_gtid(server.log, commit->domain, first)) {
        return false;
    }
    first->number -= commit->transactions - 1;
    return true;
}

static bool write_image(struct logged_commit *commit) {
    struct mariadb_gtid first;
    if (!take_gtids(commit, &first) || server.find_end(server.log, &commit->place) != 0) {
        return false;
    }
    commit->checksum_bytes = *server.checksum ? EVENT_CHECKSUM_BYTES : 0;
    // Before 11.4 the server adds the cache's place in the log to the ends of its events. Later series copy the ends, or compute them anew.
    log_image_number(&commit->image, first, symbol_address(SYMBOL_BINLOG_LEGACY_EVENT_POS) ? commit->place.offset : 0);
    return !commit->replaces || binlog_cache_replace(commit->image.at, commit->image.length - XID_EVENT_BYTES);
}

static bool fails_to_write_gtid(void *gtid_event, void *writer) {
    if (only_counts) {
        return false;
    }
    struct logged_commit *commit = take(server.current_session());
    if (commit) {
        commit->is_written = write_image(commit);
    }
    return commit && commit->replaces ? !commit->is_written : server.fails_to_write(gtid_event, writer);
}

static void stand_in(void) {
    static const char domain[] = "gtid_domain_id";
    if (!server_has_binlog() || protection_is_off(PROTECTION_LOGGED_BATCHES)) {
        return;
    }
    if (symbol_bind(&server.fails_to_write_next, SYMBOL_BINLOG_WRITE_GTID) &&
        symbol_bind(&server.find_variable, SYMBOL_INTERN_FIND_SYS_VAR) &&
        symbol_bind(&server.session_value, SYMBOL_SYS_VAR_SESSION_VALUE)) {
        server.domain_variable = server.find_variable(domain, sizeof domain - 1);
    }
    server.has_stand_in = symbol_bind(&server.log, SYMBOL_MYSQL_BIN_LOG) && symbol_bind(&server.checksum, SYMBOL_BINLOG_CHECKSUM_OPTIONS) &&
                          symbol_bind(&server.current_session, SYMBOL_CURRENT_THD) &&
                          symbol_bind(&server.fails_to_write, SYMBOL_GTID_EVENT_WRITE) &&
                          symbol_bind(&server.find_last_gtid, SYMBOL_BINLOG_LAST_GTID) &&
                          symbol_bind(&server.find_end, SYMBOL_BINLOG_END) &&
                          vtable_replace(SYMBOL_GTID_EVENT_VTABLE, SYMBOL_GTID_EVENT_WRITE, (void *)fails_to_write_gtid);
    protection_set(PROTECTION_LOGGED_BATCHES, binlog_writer_is_possible());
}

void binlog_writer_init(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, stand_in);
}

bool binlog_writer_is_possible(void) { return server.has_stand_in && (server.domain_variable || server_has_cluster_gtids()); }

void binlog_writer_expect(struct logged_commit *commit) {
    commit->session = server.current_session();
    commit->has_cluster_gtids = !server.domain_variable || server_has_cluster_gtids();
    commit->domain = commit->has_cluster_gtids ? gtid_domain() : *server.session_value(server.domain_variable, commit->session, NULL);
    commit->is_written = false;
    pthread_mutex_lock(&lock);
    commit->next = expected;
    expected = commit;
    pthread_mutex_unlock(&lock);
}

void binlog_writer_forget(struct logged_commit *commit) {
    take(commit->session);
    commit->session = NULL;
}

bool binlog_writer_confirm(const struct logged_commit *commit, struct text *events) {
    const size_t most = 4 * commit->image.length; // with checksums, and more table maps
    const int file = commit->is_written ? open(commit->place.file, O_RDONLY | O_CLOEXEC) : -1;
    if (file < 0) {
        return false;
    }
    uint8_t *bytes = malloc(most);
    const ssize_t length = bytes ? pread(file, bytes, most, (off_t)commit->place.offset) : -1;
    const struct bytes image = {(uint8_t *)commit->image.at, commit->image.length};
    const bool is_there =
        length > 0 && log_image_read((struct bytes){bytes, (size_t)length}, commit->place.offset, commit->checksum_bytes, events) &&
        log_image_matches(image, (struct bytes){(uint8_t *)events->at, events->length});
    free(bytes);
    close(file);
    return is_there;
}
