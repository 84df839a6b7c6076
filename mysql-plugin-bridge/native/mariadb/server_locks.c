// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "server_locks.h"

#include "base/protections.h"
#include "base/symbols.h"

#include <ctype.h>
#include <pthread.h>
#include <string.h>

enum { VISITED_MAX = 64 };
enum { COMMAND_SLEEP = 0, KILL_QUERY = 4, KILL_CONNECTION = 12 }; // the server's numbers; a connection ends with any from the last on
enum { LOCK_OF_BACKUP = 0, LOCK_BACKUP_DDL = 10 };
enum { LOCK_OF_TABLE = 2, LOCK_SHARED = 1, LOCK_SHARED_WRITE = 4, LOCK_SHARED_NO_READ_WRITE = 8 };

enum { SEARCH_HOLDERS = 0, SEARCH_ABORT, SEARCH_END, SEARCH_INTERRUPT };

struct search;

// In the order in which the class declares them.
struct methods {
    bool (*enter_node)(struct search *search, void *locks); // true ends the search
    void (*leave_node)(struct search *search, void *locks);
    bool (*inspect_edge)(struct search *search, void *locks); // true ends it, too
    void (*destroy)(struct search *search);
    void (*destroy_and_free)(struct search *search);
};

// A search from one who waits to those it waits for. Its callers are the methods of the server's class, which takes the object for one of
// its own: the first member is the pointer to them.
struct search {
    const struct methods *methods;
    void *from;
    int purpose;
    uint64_t victim;
    void (*prepare)(void *session); // for an interruption
    bool aborted;
    int seen_count;
    int direct_count; // the first of those seen, for which the thread waits without anybody between
    int entered_count;
    void *seen[VISITED_MAX];
    struct lock_holder holders[VISITED_MAX];
    void *entered[VISITED_MAX];
};

static struct {
    void *(*current)(void);
    void *(*locks_of)(void *thread);
    unsigned long (*id_of)(const void *thread);
    int (*command_of)(const void *thread);
    size_t (*query_of)(void *thread, char *text, size_t size);
    bool (*visit)(void *locks, struct search *search);
    void (*lock_kill)(const void *thread);
    void (*unlock_kill)(const void *thread);
    void (*lock_data)(const void *thread);
    void (*unlock_data)(const void *thread);
    char (*abort)(void *winner, void *victim, char signal);
    void (*end)(void *thread, int how);
    void *(*find)(long long connection, bool by_query);
    void (*release)(void *locks, void *thread);
    bool known;
    // Optional, all or none:
    int (*each_ticket)(int (*visit)(void *ticket, void *argument, bool granted), void *argument);
    bool (*visit_ticket)(void *ticket, struct search *search);
    long long (*seqno_of)(const void *thread);
    // Optional:
    char (*is_applying)(const void *thread);
    uint64_t (*transaction_of)(const void *thread);
    // Optional, for the locks of backups:
    const char *const *(*type_name_of)(const void *ticket);
    const void *(*key_of)(const void *ticket);
} server;

// Its own visitor of the same class shows where the methods stand.
static bool methods_are_known(void) {
    void *const *own = symbol_address(SYMBOL_DEADLOCK_VISITOR_VTABLE);
    return own && own[2] && own[2] == symbol_address(SYMBOL_ENTER_NODE) &&
           own[3] == symbol_address(SYMBOL_LEAVE_NODE) &&
           own[4] == symbol_address(SYMBOL_INSPECT_EDGE);
}

static void look_up(void) {
    server.known = symbol_bind(&server.current, SYMBOL_CURRENT_THD) & symbol_bind(&server.locks_of, SYMBOL_THD_MDL_CONTEXT) &
                   symbol_bind(&server.id_of, SYMBOL_THD_GET_THREAD_ID) & symbol_bind(&server.command_of, SYMBOL_THD_CURRENT_COMMAND) &
                   symbol_bind(&server.query_of, SYMBOL_THD_QUERY_SAFE) & symbol_bind(&server.lock_kill, SYMBOL_WSREP_THD_KILL_LOCK) &
                   symbol_bind(&server.unlock_kill, SYMBOL_WSREP_THD_KILL_UNLOCK) & symbol_bind(&server.lock_data, SYMBOL_WSREP_THD_LOCK) &
                   symbol_bind(&server.unlock_data, SYMBOL_WSREP_THD_UNLOCK) & symbol_bind(&server.abort, SYMBOL_WSREP_THD_BF_ABORT) &
                   symbol_bind(&server.end, SYMBOL_AWAKE_NO_MUTEX) &
                   symbol_bind(&server.find, SYMBOL_FIND_THREAD_BY_ID) &
                   symbol_bind(&server.release, SYMBOL_RELEASE_TRANSACTIONAL_LOCKS) &
                   symbol_bind(&server.visit, SYMBOL_VISIT_SUBGRAPH) & methods_are_known();
    if (!(symbol_bind(&server.visit_ticket, SYMBOL_ACCEPT_VISITOR) &
          symbol_bind(&server.seqno_of, SYMBOL_WSREP_THD_TRX_SEQNO) & symbol_bind(&server.each_ticket, SYMBOL_MDL_ITERATE))) {
        server.each_ticket = NULL;
    }
    symbol_bind(&server.is_applying, SYMBOL_WSREP_THD_IS_APPLYING);
    symbol_bind(&server.transaction_of, SYMBOL_WSREP_THD_TRANSACTION_ID);
    symbol_bind(&server.type_name_of, SYMBOL_TICKET_TYPE_NAME);
    symbol_bind(&server.key_of, SYMBOL_TICKET_KEY);
    if (!server.known) {
        protection_turn_off(PROTECTION_LOCK_WATCH);
        protection_turn_off(PROTECTION_LONG_DDL);
        protection_turn_off(PROTECTION_DDL_WAITS);
        protection_turn_off(PROTECTION_PARENT_WRITES);
    }
}

static bool known(void) {
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, look_up);
    return server.known;
}

void *server_thread(void) { return known() ? server.current() : NULL; }

uint64_t server_connection(const void *thread) { return server.id_of(thread); }

void *server_own_thread(uint64_t connection) {
    void *thread = known() ? server.find((long long)connection, false) : NULL;
    if (thread) {
        server.unlock_kill(thread); // which the search took, so that the thread does not end: it is the caller
    }
    return thread;
}

static bool holds_lock(int kind, const char *database, const char *table, int weakest, bool if_unknown) {
    bool (*is_owner)(void *locks, int kind, const char *database, const char *table, int at_least);
    void *thread = server_thread();
    if (!thread || !symbol_bind(&is_owner, SYMBOL_IS_LOCK_OWNER)) {
        return if_unknown;
    }
    return is_owner(server.locks_of(thread), kind, database, table, weakest);
}

bool server_may_hold_table_lock(const char *database, const char *table) {
    return holds_lock(LOCK_OF_TABLE, database, table, LOCK_SHARED_WRITE, true);
}

bool server_holds_any_table_lock(const char *database, const char *table) {
    return holds_lock(LOCK_OF_TABLE, database, table, LOCK_SHARED, false);
}

bool server_may_have_locked_for_writing(const char *database, const char *table) {
    return holds_lock(LOCK_OF_TABLE, database, table, LOCK_SHARED_NO_READ_WRITE, true);
}

bool server_may_block_backup(void) { return holds_lock(LOCK_OF_BACKUP, "", "", LOCK_BACKUP_DDL, true); }

static const char *skip_comments(const char *at) {
    for (;;) {
        while (isspace((unsigned char)*at)) {
            at++;
        }
        const char *end = strncmp(at, "/*", 2) == 0 ? strstr(at, "*/") : NULL;
        if (!end) {
            return at;
        }
        at = end + 2;
    }
}

void statement_name(const char *statement, char *text, size_t size) {
    size_t length = 0;
    bool gap = false;
    for (const char *at = skip_comments(statement); *at && length + 2 < size; at++) {
        const unsigned char c = (unsigned char)*at;
        if (isspace(c)) {
            gap = true;
            continue;
        }
        const bool begins = gap || length == 0;
        if (!(isalpha(c) || c >= 0x80 || strchr("_.`$", c) || (isdigit(c) && !begins))) {
            break;
        }
        if (gap && length) {
            text[length++] = ' ';
        }
        gap = false;
        text[length++] = (char)c;
    }
    text[length] = 0;
}

void server_statement(void *thread, char *text, size_t size) {
    char query[256] = "";
    if (thread) {
        server.query_of(thread, query, sizeof query);
    }
    statement_name(query, text, size);
}

// The thread that `locks` belong to: they are a member of it.
static void *owner(const struct search *search, void *locks) {
    const ptrdiff_t offset = (char *)server.locks_of(search->from) - (char *)search->from;
    return (char *)locks - offset;
}

static bool on_enter(struct search *search, void *locks) {
    if (search->entered_count == VISITED_MAX) {
        return true;
    }
    search->entered[search->entered_count++] = locks;
    return false;
}

static void on_leave(struct search *search, void *locks) {
    (void)search;
    (void)locks;
}

static bool is_ordered(const void *thread) {
    return (server.is_applying && server.is_applying(thread)) || !server.seqno_of || server.seqno_of(thread) >= 0;
}

static void describe(void *thread, struct lock_holder *holder) {
    holder->connection = server.id_of(thread);
    holder->transaction = server.transaction_of ? server.transaction_of(thread) : UINT64_MAX;
    holder->is_applier = server.is_applying && server.is_applying(thread);
    holder->is_ordered = is_ordered(thread);
    holder->idle = server.command_of(thread) == COMMAND_SLEEP;
    server_statement(thread, holder->statement, sizeof holder->statement);
}

bool server_describe(uint64_t connection, struct lock_holder *session) {
    void *thread = known() ? server.find((long long)connection, false) : NULL;
    if (thread) {
        describe(thread, session);
        server.unlock_kill(thread); // which the search took
    }
    return thread != NULL;
}

bool server_has_open_transaction(uint64_t connection, uint64_t transaction) {
    const char *(*state_of)(const void *thread);
    const bool is_shown = known() && server.transaction_of && symbol_bind(&state_of, SYMBOL_WSREP_THD_TRANSACTION_STATE_STR);
    void *thread = is_shown ? server.find((long long)connection, false) : NULL;
    if (!thread) {
        return false;
    }
    server.lock_data(thread);
    const char *state = state_of(thread);
    const bool is_open = server.transaction_of(thread) == transaction && strcmp(state, "aborted") != 0 && strcmp(state, "must_replay") != 0;
    server.unlock_data(thread);
    server.unlock_kill(thread); // which the search took
    return is_open;
}

// The server holds its locks meanwhile, as where it aborts by itself: the thread does not end.
static bool on_edge(struct search *search, void *locks) {
    void *thread = owner(search, locks);
    const uint64_t connection = server.id_of(thread);
    if (search->purpose != SEARCH_HOLDERS) {
        if (connection == search->victim) {
            server.lock_kill(thread);
            server.lock_data(thread);
            if (search->purpose == SEARCH_END) {
                server.end(thread, KILL_CONNECTION);
            } else if (search->purpose == SEARCH_ABORT) {
                search->aborted = server.abort(search->from, thread, 1);
            } else if (!is_ordered(thread)) { // since it was chosen, it may have begun a statement that all nodes execute
                search->prepare(thread);
                server.end(thread, KILL_QUERY);
                search->aborted = true;
            }
            server.unlock_data(thread);
            server.unlock_kill(thread);
        }
        return connection == search->victim;
    }
    for (int i = 0; i < search->seen_count; i++) {
        if (search->seen[i] == locks) {
            return false;
        }
    }
    if (search->seen_count == VISITED_MAX) {
        return true;
    }
    struct lock_holder *holder = &search->holders[search->seen_count];
    search->seen[search->seen_count++] = locks;
    search->direct_count += search->entered_count == 1;
    describe(thread, holder);
    return false;
}

static void on_end(struct search *search) { (void)search; }

static void run(struct search *search, void *thread) {
    static const struct methods methods = {on_enter, on_leave, on_edge, on_end, on_end};
    search->methods = &methods;
    search->from = thread;
    server.visit(server.locks_of(thread), search);
}

struct waiting {
    void *other;
    int64_t seqno;
    uint64_t connection; // 0: the seqno tells the thread
    void (*visit)(void *thread, void *argument);
    void *argument;
};

static bool on_first(struct search *search, void *locks) {
    search->entered[search->entered_count++] = locks;
    return true;
}

// The server holds the lock that the ticket is for: nobody is granted it meanwhile, nor gives up waiting.
static int on_ticket(void *ticket, void *argument, bool granted) {
    if (granted) {
        return 0;
    }
    static const struct methods methods = {on_first, on_leave, on_edge, on_end, on_end};
    const struct waiting *waiting = argument;
    struct search search = {.methods = &methods, .from = waiting->other};
    server.visit_ticket(ticket, &search);
    void *thread = search.entered_count ? owner(&search, search.entered[0]) : NULL;
    if (!thread || (waiting->connection ? server.id_of(thread) != waiting->connection : server.seqno_of(thread) != waiting->seqno)) {
        return 0;
    }
    waiting->visit(thread, waiting->argument);
    return 1;
}

void server_visit_waiting(void *other, int64_t seqno, void (*visit)(void *thread, void *argument), void *argument) {
    struct waiting waiting = {other, seqno, 0, visit, argument};
    if (server.each_ticket) {
        server.each_ticket(on_ticket, &waiting);
    }
}

// The server visits the tickets of one lock after the other, and of each lock the granted ones first.
struct backup_search {
    void *other;
    const void *read_locked; // the key of the last table that was locked against writes
    struct backup_holder holder;
};

// DDL locks its table against writes, too, but does so on all nodes.
static bool on_backup_holder(struct search *search, void *locks) {
    const void *thread = owner(search, locks);
    if (server.seqno_of(thread) < 0) {
        search->holders[search->seen_count++].connection = server.id_of(thread);
    }
    return true;
}

static int on_backup_ticket(void *ticket, void *argument, bool granted) {
    struct backup_search *backup = argument;
    const char *type = *server.type_name_of(ticket);
    if (granted && strcmp(type, "MDL_SHARED_NO_WRITE") == 0) {
        backup->read_locked = server.key_of(ticket);
    }
    backup->holder.has_read_lock |= granted && strcmp(type, "MDL_BACKUP_FTWRL2") == 0;
    const bool is_waiting_write = !granted && (strcmp(type, "MDL_BACKUP_DML") == 0 || strcmp(type, "MDL_BACKUP_TRANS_DML") == 0 ||
                                               strcmp(type, "MDL_BACKUP_COMMIT") == 0 ||
                                               (strcmp(type, "MDL_SHARED_WRITE") == 0 && server.key_of(ticket) == backup->read_locked));
    if (is_waiting_write) {
        static const struct methods methods = {on_enter, on_leave, on_backup_holder, on_end, on_end};
        struct search search = {.methods = &methods, .from = backup->other};
        server.visit_ticket(ticket, &search);
        backup->holder.is_found = search.seen_count > 0;
        backup->holder.connection = search.holders[0].connection;
    }
    return backup->holder.is_found;
}

struct backup_holder server_find_backup_holder(void *other) {
    struct backup_search backup = {.other = other};
    if (other && server.each_ticket && server.type_name_of && server.key_of) {
        server.each_ticket(on_backup_ticket, &backup);
    }
    return backup.holder;
}

static bool waits(const struct search *search, const void *locks) {
    for (int i = 0; i < search->entered_count; i++) {
        if (search->entered[i] == locks) {
            return true;
        }
    }
    return false;
}

int server_lock_holders(void *thread, struct lock_holder *holders, int max) {
    if (!thread) {
        return 0;
    }
    struct search search = {0};
    run(&search, thread);
    int count = 0;
    for (int i = 0; i < search.seen_count && count < max; i++) {
        if (search.holders[i].connection && !waits(&search, search.seen[i])) {
            holders[count++] = search.holders[i];
        }
    }
    return count;
}

struct holder_list {
    struct lock_holder *holders;
    int max;
    int count;
};

static void list_holders(void *thread, void *argument) {
    struct holder_list *list = argument;
    list->count = server_lock_holders(thread, list->holders, list->max);
}

// Of the thread that is found here only the address is used, to learn where a thread has its locks.
void server_visit_waiting_connection(uint64_t connection, void (*visit)(void *thread, void *argument), void *argument) {
    struct waiting waiting = {.other = server_own_thread(connection), .connection = connection, .visit = visit, .argument = argument};
    if (waiting.other && server.each_ticket) {
        server.each_ticket(on_ticket, &waiting);
    }
}

int server_lock_holders_of(uint64_t connection, struct lock_holder *holders, int max) {
    struct holder_list list = {holders, max, 0};
    server_visit_waiting_connection(connection, list_holders, &list);
    return list.count;
}

static bool act(void *thread, uint64_t connection, int purpose) {
    struct search search = {.purpose = purpose, .victim = connection};
    if (thread) {
        run(&search, thread);
    }
    return search.aborted;
}

bool server_interrupt_waiter(void *thread, struct lock_holder *waiter, void (*prepare)(void *session)) {
    struct search search = {0};
    run(&search, thread);
    for (int i = 0; i < search.direct_count; i++) {
        if (!waits(&search, search.seen[i])) {
            return false; // the thread would go on waiting for this holder
        }
    }
    for (int i = 0; i < search.direct_count; i++) {
        *waiter = search.holders[i];
        if (waiter->connection && !waiter->is_ordered) {
            search = (struct search){.purpose = SEARCH_INTERRUPT, .victim = waiter->connection, .prepare = prepare};
            run(&search, thread);
            return search.aborted;
        }
    }
    return false;
}

bool server_abort_holder(void *thread, uint64_t connection) { return act(thread, connection, SEARCH_ABORT); }

// The session that applies the fragments of another node's streaming transaction must stay. The server would drop that transaction on this
// node alone, and pass over its commit.
void server_abort_transaction(void *thread, uint64_t connection) {
    char (*is_applier)(const void *thread);
    void *victim = known() && symbol_bind(&is_applier, SYMBOL_WSREP_THD_IS_APPLYING) ? server.find((long long)connection, false) : NULL;
    if (victim) {
        server.lock_data(victim);
        if (!is_applier(victim)) {
            server.abort(thread, victim, 1);
        }
        server.unlock_data(victim);
        server.unlock_kill(victim); // which the search took
    }
}

void server_end_holder(void *thread, uint64_t connection) { act(thread, connection, SEARCH_END); }

void server_release_locks(uint64_t connection) {
    void *thread = server_own_thread(connection);
    if (thread) {
        server.release(server.locks_of(thread), thread);
    }
}

static bool end_connection(uint64_t connection, bool spares_ordered) {
    void *thread = known() ? server.find((long long)connection, false) : NULL;
    if (!thread) {
        return false;
    }
    server.lock_data(thread);
    const bool ends = !spares_ordered || !is_ordered(thread);
    if (ends) {
        server.end(thread, KILL_CONNECTION);
    }
    server.unlock_data(thread);
    server.unlock_kill(thread); // which the search took
    return ends;
}

bool server_end_client(uint64_t connection) { return end_connection(connection, true); }

bool server_end_replayed(uint64_t connection) { return end_connection(connection, false); }
