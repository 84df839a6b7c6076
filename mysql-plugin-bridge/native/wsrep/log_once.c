// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "log_once.h"

#include "base/frames.h"
#include "base/protections.h"
#include "base/provider.h"
#include "base/symbols.h"
#include "mariadb/binlog_cache.h"
#include "mariadb/checkpoint.h"
#include "mariadb/commit_settings.h"
#include "mariadb/gtid_domain.h"
#include "mariadb/recovery.h"
#include "order/event.h"

void log_once_init(struct log_once *once) { pthread_mutex_init(&once->lock, NULL); }

void log_once_destroy(struct log_once *once) {
    binlog_tail_free(&once->tail);
    pthread_mutex_destroy(&once->lock);
}

static void warn(struct provider *p, const char *reason) {
    protection_turn_off(PROTECTION_BINARY_LOG);
    if (!atomic_exchange(&p->log_once->has_warned, true)) {
        provider_log(p, WSREP_LOG_ERROR, "Replicas must not follow this node's binary log: after the crash it may get transactions twice, "
                     "because %s. Move the replicas to another node", reason);
    }
}

static void read_tail(struct provider *p) {
    struct binlog_tail *tail = &p->log_once->tail;
    const char *const *index = symbol_address(SYMBOL_LOG_BIN_INDEX);
    binlog_tail_read(p, index ? *index : NULL, monitor_reached(&p->apply), tail);
    if (tail->doubt) {
        warn(p, tail->doubt);
    } else if (tail->is_encrypted && recovery_follows_crash() && !server_forces_redo()) {
        warn(p, "it is encrypted, and innodb_flush_log_at_trx_commit is not 1");
    }
    if (tail->count > 0) {
        provider_log(p, WSREP_LOG_INFO, "The binary log has %zu transactions after the position of the data. They are not logged again",
                     tail->count);
    }
}

// The first write set comes after the server has recovered its binary log, and after a snapshot has replaced that.
int64_t log_once_last_known(struct provider *p, int64_t seqno) {
    struct log_once *once = p->log_once;
    if (once->is_over || !server_has_binlog()) {
        return WSREP_SEQNO_UNDEFINED;
    }
    if (!once->is_read) {
        pthread_mutex_lock(&once->lock);
        if (!once->is_read) {
            read_tail(p);
            once->is_read = true;
        }
        pthread_mutex_unlock(&once->lock);
    }
    const struct tail_transaction *last = binlog_tail_up_to(&once->tail, seqno);
    return last ? last->seqno : WSREP_SEQNO_UNDEFINED;
}

static bool is_same(const struct tail_transaction *logged, const struct event *write_set) {
    if (!write_set->certified || !(write_set->flags & WSREP_FLAG_TRX_END) || write_set->flags & WSREP_FLAG_ISOLATION) {
        return false;
    }
    struct bytes events = {write_set->data, write_set->data_length};
    for (struct bytes event; binlog_next(&events, &event);) {
        if (get_u32(event.at) == logged->seconds) {
            return true;
        }
    }
    return !(write_set->flags & WSREP_FLAG_TRX_START); // the first statement of a streaming transaction was in an earlier fragment
}

// A transaction that the cluster has as a replica keeps the GTID of its source, whose domain may be the cluster's.
static bool is_counted(const struct tail_transaction *logged, const struct event *write_set) {
    return !binlog_has_mariadb_gtid((struct bytes){write_set->data, write_set->data_length}) && server_has_cluster_gtids() &&
           logged->gtid.domain == gtid_domain();
}

bool log_once_begin(struct provider *p, const struct event *event) {
    const struct tail_transaction *logged = binlog_tail_up_to(&p->log_once->tail, event->seqno);
    if (!is_same(logged, event)) {
        warn(p, "it has another transaction under the seqno of a write set");
        return false;
    }
    // If its recovery has committed a prepared transaction, the server has taken its count of commits from the end of the binary log.
    if (is_counted(logged, event) && !atomic_exchange(&p->log_once->has_set_gtid, true) &&
        !checkpoint_set_count(logged->gtid.server_id, logged->gtid.number - 1)) {
        protection_turn_off(PROTECTION_GTID_DOMAIN);
    }
    return true;
}

void log_once_omit(struct provider *p) {
    if (!binlog_cache_replace(NULL, 0)) {
        warn(p, "the server's cache of events cannot be emptied");
    }
}

// The server clears this variable only when it writes the GTID. With it set, the next fragment of a streaming transaction would put an
// event without a checksum into the binary log, at which replicas stop.
void log_once_end(struct provider *p, const struct event *event) {
    uint64_t *number = server_has_binlog() ? server_session_setting("gtid_seq_no") : NULL;
    if (number) {
        *number = 0;
    } else if (event->was_logged) {
        warn(p, "the server does not show the GTID of an applier");
    }
}
