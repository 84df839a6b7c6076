// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "debug_sync.h"

#include "options.h"

#include <stdlib.h>
#include <string.h>

static const char *const names[DEBUG_SYNC_POINTS] = {
    [DEBUG_SYNC_ABORT_TRX_END] = "abort_trx_end",
    [DEBUG_SYNC_AFTER_CERTIFY_APPLY_MONITOR_ENTER] = "after_certify_apply_monitor_enter",
    [DEBUG_SYNC_AFTER_REPLICATE] = "after_replicate_sync",
    [DEBUG_SYNC_AFTER_SHIFT_TO_JOINING] = "after_shift_to_joining",
    [DEBUG_SYNC_APPLY_MONITOR_MASTER_ENTER] = "apply_monitor_master_enter_sync",
    [DEBUG_SYNC_APPLY_MONITOR_SLAVE_ENTER] = "apply_monitor_slave_enter_sync",
    [DEBUG_SYNC_BEFORE_CERTIFY_APPLY_MONITOR_ENTER] = "before_certify_apply_monitor_enter",
    [DEBUG_SYNC_BEFORE_LOCAL_COMMIT_MONITOR_ENTER] = "before_local_commit_monitor_enter",
    [DEBUG_SYNC_BEFORE_REPLICATE] = "before_replicate_sync",
    [DEBUG_SYNC_BEFORE_SEND_STATE_REQUEST] = "before_send_state_request",
    [DEBUG_SYNC_BATCH_FAILED] = "carillon_batch_failed",
    [DEBUG_SYNC_BATCH_MEMBER_RETRIED] = "carillon_batch_member_retried",
    [DEBUG_SYNC_BATCH_POSITION] = "carillon_batch_position_written",
    [DEBUG_SYNC_COMMAND_BEGINS] = "carillon_command_begins",
    [DEBUG_SYNC_DDL_BEGINS] = "carillon_ddl_begins",
    [DEBUG_SYNC_DDL_COMMITTED] = "carillon_ddl_committed",
    [DEBUG_SYNC_DDL_ENDED] = "carillon_ddl_ended",
    [DEBUG_SYNC_DDL_RECORDED] = "carillon_ddl_recorded",
    [DEBUG_SYNC_COMMIT_MONITOR_MASTER_ENTER] = "commit_monitor_master_enter_sync",
    [DEBUG_SYNC_COMMIT_MONITOR_SLAVE_ENTER] = "commit_monitor_slave_enter_sync",
    [DEBUG_SYNC_AFTER_PIECE_SENT] = "gcs_core_after_frag_send",
    [DEBUG_SYNC_LOCAL_MONITOR_MASTER_ENTER] = "local_monitor_master_enter_sync",
    [DEBUG_SYNC_LOCAL_MONITOR_SLAVE_ENTER] = "local_monitor_slave_enter_sync",
    [DEBUG_SYNC_PROCESS_PRIMARY_CONFIGURATION] = "process_primary_configuration",
    [DEBUG_SYNC_AFTER_MISSED_APPLIED] = "recv_IST_after_apply_trx",
};

bool debug_sync_init(struct debug_sync *sync) {
    memset(sync, 0, sizeof *sync);
    atomic_store(&sync->visible, getenv("CARILLON_SYNC_POINTS") != NULL);
    return pthread_mutex_init(&sync->lock, NULL) == 0 && pthread_cond_init(&sync->signalled, NULL) == 0;
}

void debug_sync_destroy(struct debug_sync *sync) {
    pthread_cond_destroy(&sync->signalled);
    pthread_mutex_destroy(&sync->lock);
}

static uint32_t bit_of(const char *name, size_t length) {
    for (int at = 0; at < DEBUG_SYNC_POINTS; at++) {
        if (strlen(names[at]) == length && memcmp(names[at], name, length) == 0) {
            return 1u << at;
        }
    }
    return 0; // at Galera's others nobody comes by
}

// "d,NAME,NAME"; anything else switches all off.
static uint32_t bits_of(const char *keywords) {
    uint32_t bits = 0;
    const char *at = strncmp(keywords, "d,", 2) == 0 ? keywords + 2 : "";
    while (*at) {
        const size_t length = strcspn(at, ",");
        bits |= bit_of(at, length);
        at += length + (at[length] == ',');
    }
    return bits;
}

static void signal_all(struct debug_sync *sync, uint32_t bits) {
    pthread_mutex_lock(&sync->lock);
    for (int at = 0; at < DEBUG_SYNC_POINTS; at++) {
        sync->signals[at] += bits >> at & 1;
    }
    pthread_cond_broadcast(&sync->signalled);
    pthread_mutex_unlock(&sync->lock);
}

void debug_sync_set(struct debug_sync *sync, const char *text) {
    char *keywords = options_find(text, "dbug");
    if (keywords) {
        const uint32_t bits = bits_of(keywords);
        if (bits) {
            atomic_store(&sync->visible, true);
        }
        atomic_store(&sync->on, bits);
    }
    free(keywords);
    char *name = options_find(text, "signal");
    if (name) {
        signal_all(sync, bit_of(name, strlen(name)));
    }
    free(name);
}

void debug_sync_release(struct debug_sync *sync) {
    atomic_store(&sync->on, 0);
    signal_all(sync, UINT32_MAX);
}

char *debug_sync_waiters(struct debug_sync *sync) {
    if (!atomic_load(&sync->visible)) {
        return NULL;
    }
    pthread_mutex_lock(&sync->lock);
    size_t length = 1;
    for (int at = 0; at < DEBUG_SYNC_POINTS; at++) {
        length += sync->waiting[at] * (strlen(names[at]) + 1);
    }
    char *text = malloc(length);
    char *end = text;
    for (int at = 0; text && at < DEBUG_SYNC_POINTS; at++) {
        for (uint32_t i = 0; i < sync->waiting[at]; i++) {
            end = stpcpy(end == text ? end : stpcpy(end, " "), names[at]);
        }
    }
    pthread_mutex_unlock(&sync->lock);
    if (text) {
        *end = 0;
    }
    return text;
}

void debug_sync_wait(struct debug_sync *sync, enum debug_sync_point at) {
    pthread_mutex_lock(&sync->lock);
    // Switched off since the caller looked: its signal may have been given, and no other would come.
    if (atomic_load(&sync->on) & 1u << at) {
        const uint64_t before = sync->signals[at];
        sync->waiting[at]++;
        while (sync->signals[at] == before) {
            pthread_cond_wait(&sync->signalled, &sync->lock);
        }
        sync->waiting[at]--;
    }
    pthread_mutex_unlock(&sync->lock);
}
