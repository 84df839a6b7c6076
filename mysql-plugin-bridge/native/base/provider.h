// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What all parts of the provider share. It only points to those parts, so that a file's includes show which of them it uses.
// Lock order, outermost first: startup, watch, long DDL, vote lock, write lock, calls, handle shard, transaction, feed, monitor, posts.
// No lock is held across a call into the server, but for those of the watch and of long DDL, and that of local_query.c, under which no
// other is taken.
#ifndef CARILLON_PROVIDER_H
#define CARILLON_PROVIDER_H

#include "debug_sync.h"
#include "monitors.h"
#include "options.h"
#include "text.h"
#include "wsrep_abi.h"

#define CARILLON_VERSION "1.0.0"
#define PROVIDER_VERSION "26.4.23(rcarillon-" CARILLON_VERSION ")"

#define MS 1000000LL
#define SECOND 1000000000LL

struct server_reader;
typedef void client_work(const struct server_reader *client, void *context);

// What a plugin that is the server's half of wsrep (mysql/) says of its server, before init(). The provider finds out the same of a server
// with wsrep patches by that one's symbols.
struct plugin_traits {
    uint32_t (*health)(void); // FRAME_HEALTH_READY, _REJECTS and _DONOR_REJECTS. NULL: there is no plugin
    bool (*show_options)(struct text *error); // makes wsrep_provider_options show the options in force
    bool (*run_as_client)(client_work *work, void *context); // in another thread, whose statements are replicated
};
extern struct plugin_traits plugin_traits;

// A plugin ends the connection of a client whose outcome is unknown, and looks after locks that appliers wait for.
static inline bool has_plugin(void) { return plugin_traits.health != NULL; }

enum { VOTES_KEPT = 16 };

struct vote {
    int64_t seqno;
    int64_t cast_at; // how far the server was then; far beyond `seqno` if write sets have passed it
    uint64_t hash;   // 0: none
    char *error;
    size_t length;
};

struct provider {
    struct wsrep_init_args args; // strings are copies
    wsrep_gtid_t start;
    struct options options;
    struct option_display *display;
    struct session *session;
    struct ahead *ahead;
    struct startup *startup;
    struct calls *calls;
    struct allowlist *peers;
    struct health *health;
    struct lease *lease;
    struct mixed *mixed;
    struct spill_place *spills;
    struct feed *feed;
    struct trx_table *trxs;
    struct monitor apply;
    struct monitor commit;
    _Atomic int64_t lost; // the first seqno that the server will not get, or INT64_MAX
    struct hold *hold;
    struct passing *passing;
    struct long_ddl *long_ddl;
    struct ddl_repeat *ddl_repeat;
    struct ddl_report *ddl_report;
    struct shield *shield;
    struct watch *watch;
    struct stall_check *stall_check;
    struct wait_inquiry *wait_inquiry;
    struct counters *counters;
    struct status *status;
    struct batch_proof *batch_proof;
    struct log_once *log_once;
    struct logged_batches *logged_batches;
    struct debug_sync debug_sync;

    pthread_mutex_t lock; // what follows, up to the next comment
    wsrep_uuid_t group;
    wsrep_view_info_t *view; // latest one read
    bool connected;          // between connect and disconnect
    uint32_t connects;       // of the server's thread that connects
    char *cluster_name;
    char *cluster_url;
    char *donor;
    int64_t stats_since;

    pthread_mutex_t vote_lock; // outermost but for those of the server
    struct vote votes[VOTES_KEPT];
    uint64_t votes_cast;
    struct success_wait *success_waits;
    struct text uncompared; // see uncompared.h

    _Atomic bool primary;
    _Atomic bool closing;
    _Atomic bool inconsistent;

    // wsrep_certify_v1: call-backs in the order of the verdicts
    pthread_mutex_t ticket_lock;
    uint64_t tickets_given;
    struct monitor tickets;
};

static inline struct provider *provider_of(wsrep_t *w) { return w->ctx; }

// A thread of the provider's own, which the server's signals do not reach. 0, or the reason why there is none, as errno has it.
int thread_start(pthread_t *thread, void *(*run)(void *), struct provider *p);
void provider_log(const struct provider *p, wsrep_log_level_t level, const char *format, ...) __attribute__((format(printf, 3, 4)));
void provider_group(struct provider *p, wsrep_uuid_t *uuid);
// The server will not have what stands at `seqno`, nor what is behind it. To be said before its place in the order is left.
void provider_lose(struct provider *p, int64_t seqno);
// Up to where the server has everything: what the sidecar may write down as its position.
int64_t provider_released(struct provider *p);

static inline bool error_given(const wsrep_buf_t *error) { return error && error->ptr && error->len; }

#define EXPORT __attribute__((visibility("default")))

#endif
