// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The provider's parts and how they hang together. Lock order, outermost first: startup, watch, vote lock, write lock, calls,
// handle shard, transaction, feed, monitor, posts.
// No lock is held across a call into the server, but for that of the watch, and that of local_query.c, under which no other is taken.
#ifndef CARILLON_PROVIDER_H
#define CARILLON_PROVIDER_H

#include "feed.h"
#include "health.h"
#include "hold.h"
#include "mixed.h"
#include "option_display.h"
#include "options.h"
#include "allowlist.h"
#include "session.h"
#include "shield.h"
#include "startup.h"
#include "status.h"
#include "debug_sync.h"
#include "trx.h"
#include "watch.h"

#define CARILLON_VERSION "0.1"
#define PROVIDER_VERSION "26.4.23(rcarillon-" CARILLON_VERSION ")"

#define MS 1000000LL
#define SECOND 1000000000LL

// What a plugin that is the server's half of wsrep (mysql/) says of its server, before init(). The provider finds out the same of a server
// with wsrep patches by that one's symbols.
struct plugin_traits {
    uint32_t (*health)(void); // FRAME_HEALTH_READY, _REJECTS and _DONOR_REJECTS. NULL: there is no plugin
    bool (*show_options)(struct text *error); // makes wsrep_provider_options show the options in force
};
extern struct plugin_traits plugin_traits;

// A plugin ends the connection of a client whose outcome is unknown, and looks after locks that appliers wait for.
static inline bool has_plugin(void) { return plugin_traits.health != NULL; }

// ---- views.c

void views_read(struct provider *p, const struct event *event);
wsrep_status_t views_handle(struct provider *p, struct event *event, void *recv_ctx);
// The sidecar is gone: the server is told that it is alone.
void views_lost(struct provider *p);
// `seqno`: the last one that the server has; undefined where its state is not the group's any more.
wsrep_status_t views_final(struct provider *p, void *recv_ctx, int64_t seqno);

// ---- sst.c

wsrep_status_t sst_request(struct provider *p, struct event *event);
// The server is to be asked for its request. False: it was asked by an earlier sidecar, and this one has the answer or gets it.
bool sst_ask(struct provider *p);
bool sst_is_asked(struct provider *p);
void sst_donation_asked(struct provider *p, const void *request, size_t length);
// Its sidecar answered the server's call of `type`.
void sst_answered(struct provider *p, uint16_t type, int32_t status);
void sst_donate(struct provider *p, struct event *event, void *recv_ctx);
wsrep_status_t provider_sst_sent(wsrep_t *w, const wsrep_gtid_t *gtid, int rcode);
wsrep_status_t provider_sst_received(wsrep_t *w, const wsrep_gtid_t *gtid, const wsrep_buf_t *state, int rcode);

// ---- binlog_cache.c

void binlog_cache_init(struct provider *p);
// The client's thread is about to change a row: a rollback of its statement, or to a savepoint, must take the row out of the write set.
void binlog_cache_follow_rollbacks(void);

// ---- unknown_outcome.c: called by the client's thread

bool client_can_end(void);
// Its write set may be committed, or not. What certify returns.
wsrep_status_t client_outcome_unknown(struct provider *p, const struct trx *trx, uint32_t flags);

// ---- pause.c: reading, waiting for and stopping the order

// Stops the order at a seqno, which is returned: nothing behind it changes data until order_go_on(). Everything up to it is under way, and
// is to be waited for.
int64_t order_hold(struct provider *p);
void order_go_on(struct provider *p);
// A transaction is over: the sidecar hears if it lost to another one. Its client's thread; does not wait.
void conflict_tell(struct provider *p, struct trx *trx);
// Of a transaction that has locks and no keys: it gives way to `winner`.
void conflict_tell_reader(struct provider *p, uint64_t trx_id, int64_t winner);
// Waits for the end of a pause that seqno is behind.
void order_await_turn(struct provider *p, int64_t seqno);
wsrep_status_t provider_sync_wait(wsrep_t *w, wsrep_gtid_t *upto, int timeout, wsrep_gtid_t *out);
wsrep_status_t provider_last_committed_id(wsrep_t *w, wsrep_gtid_t *out);
wsrep_seqno_t provider_pause(wsrep_t *w);
wsrep_status_t provider_resume(wsrep_t *w);
wsrep_status_t provider_desync(wsrep_t *w);
wsrep_status_t provider_resync(wsrep_t *w);

// ---- isolation.c: exported, called from signal handlers too

int isolation_add(struct provider *p);
void isolation_remove(int slot);
void isolation_fd(int slot, int fd);
bool isolation_active(void);

// ---- shell.c

// Has `_` in place of what a shell acts upon, where the server does not see to that itself.
void shell_disarm(char *text);
// Whether a server of this version does.
bool shell_is_guarded(const char *version);
// The first character of a snapshot's request that a shell would act upon; NULL: there is none.
const char *shell_danger(const char *request, size_t length);

// ---- votes.c

enum { VOTES_KEPT = 16 };

struct vote {
    int64_t seqno;
    uint64_t hash; // 0: none
    char *error;
    size_t length;
};

void vote(struct provider *p, int64_t seqno, const void *error, size_t length);
// There is a primary component again.
void votes_again(struct provider *p);
void votes_forget(struct provider *p);

// ---- skip_vote.c

enum skip_outcome {
    SKIP_AGREED,     // the group skips the write set, and this node goes on
    SKIP_UNDECIDED,  // the node leaves, or was outvoted
    SKIP_IMPOSSIBLE, // the sidecar is too old for such a vote, or the server's data is being replaced
};

// The server has rolled back `seqno`, and has everything before it. Votes for skipping that write set, and waits for the group's decision.
enum skip_outcome skip_vote(struct provider *p, int64_t seqno);

// ---- services.c

// For the server's wsrep_status_file.
void services_report_eviction(void);

// ---- coordinator.c

// Removes the server's tc.log if nothing is in it that the server could read.
void coordinator_forget(struct provider *p);

// ---- recovery.c

// Finds where the data of this server is, if nobody has told it and the last end left it open.
void recovery_find(struct provider *p);

// ---- provider.c

struct provider {
    struct wsrep_init_args args; // strings are copies
    wsrep_gtid_t start;
    char *options_text; // what a sidecar is told, under the lock of `options`
    struct options options;
    struct option_display display;
    struct session session;
    struct startup startup;
    struct calls calls;
    struct allowlist peers;
    struct health health;
    struct mixed mixed;
    struct spill_place spills;
    struct feed feed;
    struct trx_table trxs;
    struct monitor apply;
    struct monitor commit;
    struct hold hold;
    struct shield shield;
    struct watch watch;
    struct counters counters;
    struct status status;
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
    int64_t skip_awaited;            // the seqno on which an applier has voted last
    _Atomic uint32_t is_skip_agreed; // of that seqno

    _Atomic bool primary;
    _Atomic bool closing;
    _Atomic bool inconsistent;

    // wsrep_certify_v1: call-backs in the order of the verdicts
    pthread_mutex_t ticket_lock;
    uint64_t tickets_given;
    struct monitor tickets;
};

// A provider without a session; NULL: memory ran out.
struct provider *provider_create(const struct wsrep_init_args *args);
void provider_destroy(struct provider *p);
wsrep_status_t provider_init(wsrep_t *w, const struct wsrep_init_args *args);
void provider_free(wsrep_t *w);
wsrep_status_t provider_connect(wsrep_t *w, const char *name, const char *url, const char *donor, wsrep_bool_t bootstrap);
wsrep_status_t provider_disconnect(wsrep_t *w);
// Has the server's GTIDs bear the configured domain, unless it knows another one.
void gtid_domain_settle(void);
// The same, and what else the server can, for the sidecar.
void describe_again(struct provider *p);
// Has them bear the one that the engines had.
void gtid_domain_recovered(uint32_t domain);

static inline struct provider *provider_of(wsrep_t *w) { return w->ctx; }

// A thread of the provider's own, which the server's signals do not reach. 0, or the reason why there is none, as errno has it.
int thread_start(pthread_t *thread, void *(*run)(void *), struct provider *p);
void provider_log(const struct provider *p, wsrep_log_level_t level, const char *format, ...) __attribute__((format(printf, 3, 4)));
void provider_group(struct provider *p, wsrep_uuid_t *uuid);

static inline bool uuid_equal(const wsrep_uuid_t *a, const wsrep_uuid_t *b) { return memcmp(a->data, b->data, sizeof a->data) == 0; }

static inline bool error_given(const wsrep_buf_t *error) { return error && error->ptr && error->len; }

#define EXPORT __attribute__((visibility("default")))

#endif
