// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "position.h"

#include "base/park.h"
#include "mysql/server/settings.h"
#include "mysql/snapshot/snapshot.h"
#include "node.h"
#include "requirements.h"
#include "voucher.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

// After so long without a source's transaction, carillon.state vouches for all GTIDs again.
#define SOURCE_IS_QUIET (5 * SECOND)

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static char directory[PATH_MAX];
static struct voucher voucher; // as in the file
static struct voucher before_clone;
static bool has_entered;
static bool is_frozen;
static _Atomic int source;
static unsigned source_commits; // under way
static int64_t source_ended_at;
static _Thread_local const char *substitute;

int position_source(void) { return source; }

void position_learn_source(int number) {
    if (!substitute && source != number) {
        source = number;
    }
}

static struct voucher current(bool *is_member) {
    pthread_mutex_lock(&lock);
    const struct voucher copy = voucher;
    *is_member = has_entered && !is_frozen;
    pthread_mutex_unlock(&lock);
    return copy;
}

// Under the lock.
static bool save(const struct voucher *next) {
    if (!voucher_write(directory, next)) {
        server_log(WSREP_LOG_ERROR, "Cannot write carillon.state in %s: %s", directory, strerror(errno));
        return false;
    }
    voucher = *next;
    return true;
}

static void read_boot(char boot[UUID_TEXT_BYTES]) {
    FILE *file = fopen("/proc/sys/kernel/random/boot_id", "re");
    if (!file || fscanf(file, "%36s", boot) != 1) {
        snprintf(boot, UUID_TEXT_BYTES, "%lld", (long long)now_ns()); // unlike any other: only an orderly end keeps the position
    }
    if (file) {
        fclose(file);
    }
}

static const char *this_boot(void) {
    static char boot[UUID_TEXT_BYTES]; // first called by position_find
    if (!*boot) {
        read_boot(boot);
    }
    return boot;
}

static uint64_t hash_of(const struct text *gtids) { return gtids->failed ? 0 : XXH3_64bits(gtids->at, gtids->length); }

// What the file should say of the server as it is. `end`: of the history's first range.
static bool observe(struct sql *sql, const char *history, struct voucher *seen, int64_t *end) {
    char *flush = sql_value(sql, "SELECT IF(@@innodb_flush_log_at_trx_commit = 0, 0, "
                                 "IF(@@innodb_flush_log_at_trx_commit = 1 AND @@sync_binlog = 1, 1, 2))");
    if (flush && *flush == '0' && sql_run(sql, "SET GLOBAL innodb_flush_log_at_trx_commit = 2")) {
        server_log(WSREP_LOG_WARN, "innodb_flush_log_at_trx_commit is 2 instead of 0: with 0 a server that is killed has GTIDs "
                   "without their rows");
    }
    char *executed = flush ? sql_value(sql, "SELECT @@global.gtid_executed") : NULL;
    struct text others = {0};
    struct text own = {0};
    if (executed) {
        gtids_add_others(executed, history, &others);
        gtids_add_of(executed, server.uuid, &own);
        *seen = (struct voucher){.others = hash_of(&others), .own = hash_of(&own)};
        snprintf(seen->history, sizeof seen->history, "%s", history);
        snprintf(seen->boot, sizeof seen->boot, "%s", *flush == '1' ? "" : this_boot());
        *end = gtids_first_end(executed, history);
    }
    const bool ok = executed && !others.failed && !own.failed;
    text_free(&others);
    text_free(&own);
    free(executed);
    free(flush);
    return ok;
}

static bool has_written_alone(const struct voucher *kept, const struct voucher *seen) {
    return kept->follows ? kept->own != seen->own : kept->others != seen->others;
}

// NULL, or why the GTIDs are no position.
static const char *doubt(const struct voucher *kept, const struct voucher *seen) {
    if (*kept->cloned) {
        return "its snapshot was not completed";
    }
    if (*kept->boot && strcmp(kept->boot, this_boot()) != 0) {
        return "the machine went down while sync_binlog or innodb_flush_log_at_trx_commit was not 1";
    }
    return *kept->history && has_written_alone(kept, seen) ? "the server has committed transactions outside of its cluster" : NULL;
}

// Data of another kind of server has a position where its GTIDs and grastate.dat agree.
static bool adopt_copy(struct sql *sql) {
    char history[UUID_TEXT_BYTES];
    const int64_t copied = voucher_read_copied(directory, history);
    struct voucher seen;
    int64_t end;
    if (copied < 0) {
        return true;
    }
    if (!observe(sql, history, &seen, &end)) {
        return false;
    }
    if (end == copied) {
        voucher = seen;
    }
    return true;
}

static int64_t wall_clock_ms(void) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    return now.tv_sec * 1000 + now.tv_nsec / MS;
}

bool position_find(struct sql *sql, const char *data_directory, wsrep_gtid_t *position) {
    this_boot();
    snprintf(directory, sizeof directory, "%s", data_directory);
    voucher = voucher_read(directory);
    bool is_cloned = false;
    struct voucher seen;
    int64_t end;
    if (!adopt_copy(sql) || !snapshot_check(sql, *voucher.cloned ? voucher.cloned_at : 0, &is_cloned) ||
        (is_cloned && !snapshot_compare(sql, directory, &is_cloned)) || !snapshot_drop_accounts(sql) ||
        !observe(sql, is_cloned ? voucher.cloned : voucher.history, &seen, &end)) {
        node_fail("%s", sql->message);
        return false;
    }
    const char *why = is_cloned ? NULL : doubt(&voucher, &seen);
    if (!voucher.follows) {
        voucher.own = seen.own; // which such a file lacks
    }
    *position = (wsrep_gtid_t){.seqno = WSREP_SEQNO_UNDEFINED};
    if (!why && end >= 0 && uuid_from_text(seen.history, &position->uuid)) {
        position->seqno = end;
        server_log(WSREP_LOG_INFO, "Recovered position: %s:%lld", seen.history, (long long)end);
    } else if (why) {
        server_log(WSREP_LOG_WARN, "The position of the data is unknown, since %s. This node asks for a snapshot", why);
    }
    // The sidecar takes a position only of the history that grastate.dat names, and that file's own where the server has none.
    const bool is_known = position->seqno >= 0;
    if ((!is_known || is_cloned) && !voucher_write_grastate(directory, is_known ? seen.history : NULL)) {
        node_fail("cannot write grastate.dat in %s: %s", directory, strerror(errno));
        return false;
    }
    if (is_cloned && !save(&seen)) {
        node_fail("it cannot note that it has its snapshot");
        return false;
    }
    settings.new_cluster &= !is_cloned; // the restart after a clone repeats the command line, and the donor's cluster is running
    const bool begins = settings_begin_cluster();
    if (begins && *voucher.cloned) {
        node_fail("its data is half replaced by a snapshot, and cannot begin a cluster. Start another node first");
        return false;
    }
    return is_known || !begins || requirements_hold_for_data(sql);
}

bool position_enter(struct sql *sql, const wsrep_uuid_t *uuid) {
    char history[UUID_TEXT_BYTES];
    uuid_to_text(uuid, history);
    bool is_member;
    const struct voucher kept = current(&is_member);
    if (is_member && strcmp(kept.history, history) == 0) {
        return true;
    }
    struct voucher seen;
    int64_t end;
    if (!observe(sql, history, &seen, &end)) {
        server_log(WSREP_LOG_ERROR, "Cannot read the server's GTIDs: %s", sql->message);
        return false;
    }
    pthread_mutex_lock(&lock);
    source = 0;
    seen.follows = voucher.follows;
    const bool ok = has_entered = save(&seen);
    pthread_mutex_unlock(&lock);
    return ok;
}

bool position_source_begins(void) {
    pthread_mutex_lock(&lock);
    struct voucher next = voucher;
    next.follows = true;
    const bool ok = voucher.follows || save(&next);
    source_commits += ok;
    pthread_mutex_unlock(&lock);
    return ok;
}

void position_source_ends(void) {
    pthread_mutex_lock(&lock);
    source_commits--;
    source_ended_at = now_ns();
    pthread_mutex_unlock(&lock);
}

bool position_is_of_history(const char *gtid) {
    bool is_member;
    return strncmp(gtid, current(&is_member).history, UUID_TEXT_BYTES - 1) == 0;
}

// The hash of all GTIDs counts again, although it may be outdated. That costs a snapshot at worst.
bool position_stands_alone(const char *data_directory) {
    snprintf(directory, sizeof directory, "%s", data_directory);
    struct voucher kept = voucher_read(directory);
    const bool followed = kept.follows;
    kept.follows = false;
    return !followed || save(&kept);
}

// The sidecar writes the file (DiscardFile), and joins only the cluster that it names.
bool position_is_discarded(void) {
    char path[sizeof directory + 32];
    snprintf(path, sizeof path, "%s/carillon-discard.galera.cache", directory);
    return access(path, F_OK) == 0;
}

void position_substitute(const char *gtid) { substitute = gtid; }

bool position_take(struct sql *sql, int64_t seqno) {
    bool is_member;
    return substitute ? sql_run(sql, "SET gtid_next = '%s'", substitute)
                      : sql_run(sql, "SET gtid_next = '%s:%lld'", current(&is_member).history, (long long)seqno);
}

bool position_has(struct sql *sql, int64_t seqno) {
    bool is_member;
    char *has = substitute ? sql_value(sql, "SELECT GTID_SUBSET('%s', @@global.gtid_executed)", substitute)
                           : sql_value(sql, "SELECT GTID_SUBSET('%s:%lld', @@global.gtid_executed)", current(&is_member).history,
                                       (long long)seqno);
    const bool is_executed = has && *has == '1';
    free(has);
    return is_executed;
}

bool position_has_substitute(struct sql *sql, int64_t seqno) { return substitute && position_has(sql, seqno); }

static void note_changes(const struct voucher *seen, int64_t seen_at) {
    pthread_mutex_lock(&lock);
    struct voucher next = voucher;
    next.others = seen->others;
    next.own = seen->own;
    next.follows &= source_commits > 0 || source_ended_at > seen_at - SOURCE_IS_QUIET;
    if (*seen->boot) { // and stays: what was committed before need not be on the disk yet
        memcpy(next.boot, seen->boot, sizeof next.boot);
    }
    const bool is_same_history = has_entered && strcmp(seen->history, voucher.history) == 0;
    const bool is_alone = has_written_alone(&voucher, seen);
    if (is_same_history && is_alone) {
        server_log(WSREP_LOG_WARN, "gtid_executed has gained transactions that are not the cluster's. No other node has them");
    }
    if (is_same_history && (is_alone || next.follows != voucher.follows || strcmp(next.boot, voucher.boot) != 0)) {
        save(&next);
    }
    pthread_mutex_unlock(&lock);
}

void position_keep(struct sql *sql) {
    for (bool has_gap = true; has_gap;) {
        const int64_t released = provider_released(node_provider()); // first: whatever had work up to here is committed, or has frozen it
        bool is_member;
        const struct voucher kept = current(&is_member);
        struct voucher seen;
        int64_t end;
        const int64_t seen_at = now_ns();
        if (!is_member || node_provider()->inconsistent || !observe(sql, kept.history, &seen, &end)) {
            return; // the next second tries again
        }
        note_changes(&seen, seen_at);
        // The thread has other work, so it does not wait for the end of a backup's lock. The next second tries again.
        has_gap = end >= 0 && end < released && sql_run(sql, "SET lock_wait_timeout = 1") && position_take(sql, end + 1) &&
                  sql_run(sql, "BEGIN") && sql_run(sql, "COMMIT");
        if (end < released) {
            sql_close(sql); // with the GTID that it may still own
        }
    }
}

bool position_clones(const wsrep_uuid_t *history) {
    pthread_mutex_lock(&lock);
    struct voucher next = before_clone = voucher;
    uuid_to_text(history, next.cloned);
    next.cloned_at = wall_clock_ms();
    has_entered = false;
    const bool ok = save(&next);
    pthread_mutex_unlock(&lock);
    return ok;
}

int64_t position_clone_began(void) {
    bool is_member;
    return current(&is_member).cloned_at;
}

bool position_clone_refused(void) {
    pthread_mutex_lock(&lock);
    const bool ok = save(&before_clone);
    pthread_mutex_unlock(&lock);
    return ok;
}

void position_freeze(void) {
    pthread_mutex_lock(&lock);
    is_frozen = true;
    pthread_mutex_unlock(&lock);
}

void position_closed(void) {
    pthread_mutex_lock(&lock);
    if (has_entered && *voucher.boot) {
        struct voucher next = voucher;
        *next.boot = 0;
        save(&next);
    }
    pthread_mutex_unlock(&lock);
}

bool position_add_foreign(struct sql *sql, struct text *foreign) {
    bool is_member;
    const struct voucher kept = current(&is_member);
    char *executed = sql_value(sql, "SELECT @@global.gtid_executed");
    const char *counted = executed && !*kept.cloned ? executed : ""; // half of a snapshot is nobody's data
    if (kept.follows) { // a donor may lack the latest transactions of the source, which still has them
        gtids_add_of(counted, server.uuid, foreign);
    } else {
        gtids_add_others(counted, kept.history, foreign);
    }
    const bool ok = executed != NULL;
    free(executed);
    return ok;
}
