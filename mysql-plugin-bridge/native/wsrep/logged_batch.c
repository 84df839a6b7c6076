// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "logged_batch.h"

#include "base/frames.h"
#include "base/protections.h"
#include "base/provider.h"
#include "mariadb/batch_proof.h"
#include "mariadb/binlog_writer.h"
#include "mariadb/commit_settings.h"
#include "order/event.h"
#include "write_set/log_image.h"

enum { CONFIRMATIONS = 8, SETTINGS_BITS = 8 };

static _Thread_local struct {
    struct logged_commit commit;
    uint64_t era;
    uint32_t server_id; // of the members' events
    int64_t sampled;    // the seqno of a write set whose events are read back, or 0
} own;

void logged_batches_init(struct logged_batches *batches) { pthread_mutex_init(&batches->lock, NULL); }

void logged_batches_destroy(struct logged_batches *batches) { pthread_mutex_destroy(&batches->lock); }

static bool are_wanted(struct provider *p) { return p->options.logged_batches && binlog_writer_is_possible(); }

bool logged_batches_are_on(struct provider *p) { return are_wanted(p) && p->logged_batches->confirmed >= CONFIRMATIONS; }

// Returns whether the server is known to log the same events for this write set.
static bool add_to_image(struct provider *p, const struct event *event) {
    struct logged_batches *batches = p->logged_batches;
    struct text *image = &own.commit.image;
    const size_t start = image->length;
    log_image_add(image, (struct bytes){event->data, event->data_length}, event->seqno);
    own.era = p->batch_proof->generation << SETTINGS_BITS | server_row_settings();
    pthread_mutex_lock(&batches->lock);
    const bool is_known =
        !image->failed && row_shapes_adopt(&batches->shapes, own.era, (uint8_t *)image->at + start, image->length - start);
    pthread_mutex_unlock(&batches->lock);
    return is_known;
}

bool logged_batch_add(struct provider *p, const struct event *member) {
    // Without wsrep_gtid_mode a GTID has the server id of its origin, and the server takes all GTIDs of a commit with one id.
    const uint32_t server_id = get_u32(member->data + EVENT_SERVER_ID_OFFSET);
    if (own.commit.transactions > 0 && server_id != own.server_id && !server_has_cluster_gtids()) {
        return false;
    }
    const size_t length = own.commit.image.length;
    if (!add_to_image(p, member)) {
        own.commit.image.length = length;
        return false;
    }
    own.server_id = server_id;
    own.commit.transactions++;
    return true;
}

void logged_batch_commit(void) {
    own.commit.replaces = true;
    binlog_writer_expect(&own.commit);
}

void logged_batch_sample(struct provider *p, const struct event *event) {
    if (!are_wanted(p)) {
        return;
    }
    own.commit.replaces = add_to_image(p, event);
    if (!own.commit.image.failed && !(own.commit.replaces && logged_batches_are_on(p))) {
        own.commit.transactions = 1;
        own.sampled = event->seqno;
        binlog_writer_expect(&own.commit);
    }
}

static void judge_sample(struct provider *p) {
    struct logged_batches *batches = p->logged_batches;
    struct text logged = {0};
    const bool is_confirmed = binlog_writer_confirm(&own.commit, &logged);
    if (is_confirmed && own.commit.replaces) {
        batches->confirmed++;
    } else if (is_confirmed) {
        pthread_mutex_lock(&batches->lock);
        row_shapes_learn(&batches->shapes, own.era, (struct bytes){(uint8_t *)logged.at, logged.length});
        pthread_mutex_unlock(&batches->lock);
    } else if (own.commit.replaces && own.commit.is_written) {
        protection_turn_off(PROTECTION_LOGGED_BATCHES);
        batch_proof_give_up(p, "the binary log does not have the events that the provider has given to the server");
    } else if (!atomic_exchange(&batches->has_said_difference, true)) {
        provider_log(p, WSREP_LOG_INFO, "Write sets like %lld are applied without batches, because this node's binary log is encrypted, or "
                     "has other events for them than their origin has sent", (long long)own.sampled);
    }
    text_free(&logged);
}

void logged_batch_end(struct provider *p) {
    if (own.commit.session) {
        binlog_writer_forget(&own.commit);
        if (own.sampled) {
            judge_sample(p);
        }
    }
    text_free(&own.commit.image);
    own.commit.transactions = 0;
    own.sampled = 0;
}
