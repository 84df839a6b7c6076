// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "turns.h"

#include "base/park.h"
#include "base/uuid.h"
#include "mysql/commit/keys.h"
#include "mysql/node/node.h"
#include "mysql/replica/replica_threads.h"
#include "mysql/server/errand.h"
#include "mysql/server/settings.h"
#include "order/ddl_gate.h"
#include "order/trx.h"
#include "session/identity.h"
#include "sql/statement.h"
#include "wsrep/api.h"
#include "wsrep/commit.h"

#include <stdio.h>
#include <stdlib.h>

#define MOMENT (10 * MS)
#define LOOK_PERIOD (100 * MS)

// Behind the header of an ignorable event; then the names.
struct __attribute__((packed)) word {
    char magic[4];
    uint8_t begins;
    uint64_t number;
};

static const char MAGIC[] = "turn";

// It has a row if one of the listed sessions waits for a lock, and somebody waits for a lock of the other session. That also covers a chain
// of waits. While the instrument is off, any session may have such a lock.
static const char MAY_BE_IN_THE_WAY[] =
    "SELECT 1 FROM performance_schema.threads WHERE FIND_IN_SET(processlist_id, ?) AND processlist_state LIKE 'Waiting for %' "
    "AND (EXISTS (SELECT 1 FROM performance_schema.threads b "
    "JOIN performance_schema.metadata_locks h ON h.owner_thread_id = b.thread_id AND h.lock_status = 'GRANTED' "
    "JOIN performance_schema.metadata_locks w ON w.object_type = h.object_type AND w.object_schema <=> h.object_schema "
    "AND w.object_name <=> h.object_name AND w.lock_status = 'PENDING' WHERE b.processlist_id = CAST(? AS UNSIGNED)) "
    "OR EXISTS (SELECT 1 FROM performance_schema.setup_instruments WHERE name = 'wait/lock/metadata/sql/mdl' AND enabled = 'NO'))";

// As the group has ordered them.
struct turn {
    wsrep_uuid_t origin;
    uint64_t number;
    bool is_own;
    bool holds_own_clients;
    struct text names;
    struct turn *next;
};

// A statement of this server that has asked for a turn.
struct claim {
    THD *thread;
    uint64_t session; // as in the process list
    int command;
    uint64_t number;
    struct claim *next;
};

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct turn *turns;
static struct claim *claims;
static uint64_t last_number;
static _Atomic int turn_count;
static _Atomic int claim_count;
static _Atomic uint32_t changes;

static void tell_change(void) {
    changes++;
    syscall(SYS_futex, &changes, FUTEX_WAKE_PRIVATE, INT32_MAX, NULL, NULL, 0);
}

void turns_await(void) { park(&changes, changes, now_ns() + MOMENT); }

// Its seqno; undefined where the node has no primary component, and then the next view ends all turns.
static int64_t say(uint64_t number, const struct text *names) {
    struct provider *p = node_provider();
    struct word word = {.begins = names != NULL, .number = number};
    memcpy(word.magic, MAGIC, sizeof word.magic);
    struct text event = {0};
    binlog_add_header(&event, BINLOG_IGNORABLE, sizeof word + (names ? names->length : 0));
    text_add(&event, &word, sizeof word);
    struct trx *trx = trx_new(p, UINT64_MAX, false);
    if (!trx) {
        text_free(&event);
        return WSREP_SEQNO_UNDEFINED;
    }
    struct keys keys = {.ws = &trx->ws};
    if (names) {
        text_add(&event, names->at, names->length);
        keys_add_turn(&keys, names);
    }
    wsrep_ws_handle_t handle = {.trx_id = trx->id, .opaque = trx};
    if (!event.failed && !keys.failed && ws_append_data(&trx->ws, p->spills, event.at, event.length)) {
        provider_certify(node_wsrep(), 0, &handle, WSREP_FLAG_ISOLATION | WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END, NULL);
    }
    text_free(&event);
    const int64_t seqno = trx->seqno;
    (seqno < 0 ? trx_release : provider_hand_over)(p, trx);
    return seqno;
}

static bool is_behind_another_node(uint64_t number) {
    bool other_before = false;
    pthread_mutex_lock(&lock);
    const struct turn *turn = turns;
    for (; turn && !(turn->is_own && turn->number == number); turn = turn->next) {
        other_before |= !turn->is_own;
    }
    const bool is_behind = turn && other_before;
    pthread_mutex_unlock(&lock);
    return is_behind;
}

// Under the lock.
static const struct claim *claim_of(uint64_t number) {
    const struct claim *claim = claims;
    while (claim && claim->number != number) {
        claim = claim->next;
    }
    return claim;
}

static void on_row(void *is_found, const char *const *fields) {
    (void)fields;
    *(bool *)is_found = true;
}

// A session can keep locks between its statements, as by LOCK TABLES. If this node's first DDL waits for one of them, so do the turns of
// other nodes behind it. No applier is part of that deadlock, so the lock watch does not see it. Without an answer the next look tells.
static bool holds_up_first_turns(uint64_t session) {
    struct text first = {0};
    pthread_mutex_lock(&lock);
    for (const struct turn *turn = turns; turn && turn->is_own; turn = turn->next) {
        const struct claim *claim = claim_of(turn->number);
        if (claim) {
            text_format(&first, "%llu,", (unsigned long long)claim->session);
        }
    }
    pthread_mutex_unlock(&lock);
    char own[24];
    snprintf(own, sizeof own, "%llu", (unsigned long long)session);
    bool is_found = false;
    const bool holds_up = first.length > 0 && !first.failed &&
                          errand_select(on_row, &is_found, MAY_BE_IN_THE_WAY, (const char *[]){first.at, own}) && is_found;
    text_free(&first);
    return holds_up;
}

static bool may_wait(THD *thread) { return !server.is_killed(thread) && node_is_ready() && !replica_must_yield(thread); }

void turn_take(THD *thread, int command, const struct text *names) {
    turn_end(thread, ANY_COMMAND);
    while (ddl_gate_is_closed(node_provider()) && may_wait(thread)) {
        turns_await();
    }
    struct claim *claim = malloc(sizeof *claim);
    if (!claim) {
        return;
    }
    const uint64_t session = *session_value(thread, SESSION_ID);
    pthread_mutex_lock(&lock);
    const uint64_t number = ++last_number;
    *claim = (struct claim){thread, session, command, number, claims};
    claims = claim;
    claim_count++;
    pthread_mutex_unlock(&lock);
    const int64_t seqno = say(number, names);
    struct monitor *applied = &node_provider()->apply;
    for (int64_t next_look = 0; may_wait(thread);) {
        if (monitor_wait(applied, &(struct waiter){0}, seqno, now_ns() + MOMENT) == MONITOR_ENTERED) {
            if (!is_behind_another_node(number)) {
                return;
            }
            if (now_ns() >= next_look) {
                if (holds_up_first_turns(session)) {
                    return;
                }
                next_look = now_ns() + LOOK_PERIOD;
            }
            turns_await();
        }
    }
}

void turn_end(THD *thread, int command) {
    if (claim_count == 0) {
        return;
    }
    pthread_mutex_lock(&lock);
    struct claim **place = &claims;
    while (*place && ((*place)->thread != thread || (command != ANY_COMMAND && (*place)->command != command))) {
        place = &(*place)->next;
    }
    struct claim *claim = *place;
    if (claim) {
        *place = claim->next;
        claim_count--;
    }
    pthread_mutex_unlock(&lock);
    if (claim) {
        say(claim->number, NULL);
        free(claim);
    }
}

// Under the lock.
static void remove_turn(struct turn **place) {
    struct turn *turn = *place;
    *place = turn->next;
    turn_count--;
    text_free(&turn->names);
    free(turn);
}

// Under the lock. NULL: the session has none, or a view has ended it.
static struct turn *turn_of(const THD *thread) {
    const struct claim *claim = claims;
    while (claim && claim->thread != thread) {
        claim = claim->next;
    }
    struct turn *turn = claim ? turns : NULL;
    while (turn && !(turn->is_own && turn->number == claim->number)) {
        turn = turn->next;
    }
    return turn;
}

void turn_hold_own_clients(const THD *thread) {
    pthread_mutex_lock(&lock);
    struct turn *turn = turn_of(thread);
    if (turn) {
        turn->holds_own_clients = true;
    }
    pthread_mutex_unlock(&lock);
}

bool turn_holds_own_clients(const THD *thread) {
    pthread_mutex_lock(&lock);
    const struct turn *turn = turn_of(thread);
    const bool holds = turn && turn->holds_own_clients;
    pthread_mutex_unlock(&lock);
    return holds;
}

bool turns_hear(struct bytes events, const wsrep_uuid_t *origin) {
    struct word word;
    const size_t head = EVENT_HEADER + sizeof word;
    if (events.length < head || binlog_type(events) != BINLOG_IGNORABLE ||
        memcmp(events.at + EVENT_HEADER, MAGIC, sizeof word.magic) != 0) {
        return false;
    }
    memcpy(&word, events.at + EVENT_HEADER, sizeof word);
    const wsrep_uuid_t own = session_id(node_provider()->session);
    const bool is_own = uuid_equal(origin, &own);
    pthread_mutex_lock(&lock);
    struct turn **place = &turns;
    while (*place && !((*place)->number == word.number && uuid_equal(&(*place)->origin, origin))) {
        place = &(*place)->next;
    }
    if (*place && !word.begins) {
        remove_turn(place);
    } else if (!*place && word.begins && (*place = malloc(sizeof **place))) {
        **place = (struct turn){.origin = *origin, .number = word.number, .is_own = is_own};
        text_add(&(*place)->names, events.at + head, events.length - head);
        turn_count++;
    }
    // Its client gave up while the node was cut off, and nobody may have heard that.
    const bool is_deserted = word.begins && is_own && !claim_of(word.number);
    pthread_mutex_unlock(&lock);
    tell_change();
    if (is_deserted) {
        say(word.number, NULL);
    }
    return true;
}

void turns_forget(void) {
    pthread_mutex_lock(&lock);
    while (turns) {
        remove_turn(&turns);
    }
    pthread_mutex_unlock(&lock);
    tell_change();
}

bool turns_hold(const char *database, const char *table) {
    if (turn_count == 0) {
        return false;
    }
    bool holds = false;
    pthread_mutex_lock(&lock);
    // This node's DDL may wait for the very client that asks, and the later turns of other nodes wait for that DDL.
    const bool is_own_first = turns && turns->is_own;
    for (const struct turn *turn = turns; turn; turn = turn->next) {
        const bool binds = turn->is_own ? turn->holds_own_clients : !is_own_first;
        for (const char *its_database = NULL, *its_table = NULL; binds && names_next(&turn->names, &its_database, &its_table);) {
            holds |= strcmp(its_database, database) == 0 && (!*its_table || strcmp(its_table, table) == 0);
        }
    }
    pthread_mutex_unlock(&lock);
    return holds;
}
