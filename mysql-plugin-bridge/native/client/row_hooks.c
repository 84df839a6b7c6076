// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "row_hooks.h"

#include "base/protections.h"
#include "fresh_reads.h"
#include "handler_layout.h"
#include "mariadb/table_share.h"
#include "mariadb/vtable.h"
#include "sql/statement.h"
#include "write_set/mixed.h"

#include <fcntl.h>
#include <string.h>

// These are of the servers' interface for engines.
enum { READ_EXACT = 0, COMMAND_SELECT = 0, READ_COMMITTED = 1 };
enum { ERROR_NOT_FOUND = 120, ERROR_DUPLICATE = 121, ERROR_NO_MEMORY = 128, ERROR_END = 137, ERROR_LOCK_WAIT = 146, ERROR_DEADLOCK = 149 };
enum { ERROR_KILLED_IN_MARIADB = 188 };
enum { ERROR_NO_PARENT = 151, ERROR_HAS_CHILD = 152 };

// What a session has run last can hide the layout from one attempt.
enum { LAYOUT_ATTEMPTS = 8 };

enum method {
    LOCK_TABLE, OPEN_INDEX, OPEN_SCAN, READ_KEY, READ_UNIQUE_KEY, READ_LAST_OF_KEY, READ_FIRST, READ_LAST, READ_NEXT, READ_PREVIOUS,
    READ_NEXT_OF_KEY, READ_NEXT_OF_SCAN, READ_AT, READ_TEXT, READ_RANGES, UNLOCK_ROW, INSERT, UPDATE, DELETE,
    COUNT_ROWS, READ_RANGE, READ_NEXT_OF_RANGE, // only MySQL has the first, and only its partitioned tables need the other two
    METHODS
};

// How a read has come to its row.
enum reach { BY_UNIQUE_KEY, BY_ANY_KEY, BY_SCAN };

// On amd64 and arm64 a function may get more arguments than it has.
typedef int method(struct handler *, void *, void *, void *, void *, void *);

static struct handler_class {
    void *const *methods;
    method *own[METHODS];
} plain, partitioned;

static struct {
    int (*isolation)(const void *session);
    int (*command)(const void *session);
    int (*locks_tables)(const void *session);
    void (*read_primary_key)(void *const *table);
    void (*roll_back)(void *session, int is_whole);
} server;

static _Atomic bool knows_layout;

static _Thread_local struct {
    unsigned depth;               // the server's methods call each other
    const struct handler *lookup; // that has made the latest open lookup
} thread;

static method *own(const struct handler *handler, enum method which) {
    return (handler->methods == partitioned.methods ? &partitioned : &plain)->own[which];
}

static enum protection protection(void) { return has_plugin() ? PROTECTION_MYSQL_ROW_LOCKS : PROTECTION_ROW_LOCKS; }

static bool takes_locks(const struct handler *handler) { return knows_layout && handler_row_lock(handler) - ROW_LOCK_SHARED <= 1; }

static int64_t position(void) {
    struct provider *p = client_provider;
    return p ? monitor_reached(&p->apply) : 0;
}

// The server uses the tables of database mysql within any statement, MySQL even in transactions of their own.
static bool read_names(const struct handler *handler, const char **database, const char **name) {
    return table_share_read_names(handler->share, database, name) && strcmp(*database, "mysql") != 0;
}

struct client *row_hooks_locker(void *session) {
    struct client *client = client_provider && session ? client_find(session) : NULL;
    if (client && client_server->transaction && client->transaction != client_server->transaction(session)) {
        client->transaction = client_server->transaction(session);
        client_forget_locks(client);
    }
    return client;
}

void row_hooks_note_undo(void *session) {
    struct client *client = row_hooks_locker(session);
    if (client && client->locks.table_count > 0) {
        client->locks.may_have_undone_changes = true;
    }
}

// A handler's use by a client.
struct use {
    struct handler *handler;
    void *session;
    struct client *client;
    struct known_handler *known;
    struct held_table *table;
};

static struct known_handler *place_of(struct client *client, const struct handler *handler) {
    return &client->handlers[((uintptr_t)handler * UINT64_C(0x9E3779B97F4A7C15) >> 32) % KNOWN_HANDLERS];
}

static bool find_client(struct handler *handler, struct use *use) {
    void *session = client_provider && knows_layout ? client_session() : NULL;
    struct client *client = session && client_server->kind_of(session) != RUN_BY_SERVER ? row_hooks_locker(session) : NULL;
    *use = (struct use){.handler = handler, .session = session, .client = client};
    return client != NULL;
}

// False: its locks do not matter.
static bool find_table(struct handler *handler, struct use *use) {
    if (!find_client(handler, use)) {
        return false;
    }
    struct held_locks *locks = &use->client->locks;
    struct known_handler *known = use->known = place_of(use->client, handler);
    if (known->handler != handler) {
        const char *database;
        const char *name;
        const struct held_table *table = read_names(handler, &database, &name) ? held_locks_table(locks, database, name, position()) : NULL;
        *known = (struct known_handler){.handler = handler, .table = table ? (int32_t)(table - locks->tables) : -1};
        locks->is_under_table_locks |= client_has_locked_tables(use->session);
    }
    use->table = known->table >= 0 ? &locks->tables[known->table] : NULL;
    return use->table != NULL;
}

static struct row_naming naming_of(const struct use *use, const void *row) {
    if (!use->known->has_naming) {
        use->known->naming = handler_naming(use->handler, row, use->handler->methods == partitioned.methods);
        use->known->has_naming = true;
    }
    return use->known->naming;
}

// The two kinds of server in a mixed group have only some keys in common.
static uint64_t name_row(const struct use *use, const void *row) {
    const struct provider *p = client_provider;
    if (!row || !p || p->mixed->is_on || held_locks_are_full(&use->client->locks)) {
        return ROW_UNKNOWN;
    }
    handler_note_row(use->handler, row);
    return handler_name_row(use->handler, naming_of(use, row), row, use->table);
}

static bool is_whole_primary_key(const struct use *use, const void *row, uintptr_t parts) {
    return parts && use->known->uses_first_index && naming_of(use, row).length > 0 &&
           handler_key_length(use->handler, parts) == naming_of(use, row).length;
}

static bool locks_gaps(const void *session) { return server.isolation(session) > READ_COMMITTED; }

// A read without locks counts on what the former holders of the transaction's locks have written, unless an earlier one has the snapshot.
static void note_plain_read(struct handler *handler) {
    struct use use;
    const char *database;
    const char *name;
    if (find_client(handler, &use) && !use.client->locks.has_snapshot && read_names(handler, &database, &name)) {
        held_locks_make_early(&use.client->locks, true);
        use.client->locks.has_snapshot = locks_gaps(use.session);
    }
}

static void note_locking_read(struct handler *handler, const void *row, enum reach reach, uintptr_t parts, int error) {
    struct use use;
    if ((error && error != ERROR_NOT_FOUND && error != ERROR_END) || !find_table(handler, &use)) {
        return;
    }
    struct held_locks *locks = &use.client->locks;
    const bool is_exclusive = handler_row_lock(handler) == ROW_LOCK_EXCLUSIVE;
    if (error) {
        locks->latest = LATEST_NOTHING;
    } else {
        held_locks_read(locks, use.table, name_row(&use, row), is_exclusive, position());
    }
    const bool is_scan = error || reach == BY_SCAN;
    const bool has_gaps = locks_gaps(use.session);
    use.table->has_gaps |= is_scan && has_gaps;
    if (!is_scan && has_gaps && reach == BY_ANY_KEY && !is_whole_primary_key(&use, row, parts)) {
        use.table->open_lookups++;
        thread.lookup = handler;
    }
    // A scan without gap locks sees one moment, as a plain read does. And after FOR UPDATE a client may read by another connection.
    if ((is_scan && !has_gaps) || (is_exclusive && server.command(use.session) == COMMAND_SELECT)) {
        held_locks_make_early(locks, is_scan && !has_gaps);
    }
}

static int read_row(enum method which, enum reach reach, struct handler *handler, void *row, void *a, void *b, void *c, void *d) {
    thread.depth++;
    const int error = own(handler, which)(handler, row, a, b, c, d);
    if (--thread.depth > 0) {
        return error;
    }
    if (!takes_locks(handler)) {
        note_plain_read(handler);
    } else { // the last three put the row elsewhere, or return none
        note_locking_read(handler, which < COUNT_ROWS ? row : NULL, reach, which == READ_KEY ? (uintptr_t)b : 0, error);
    }
    return error;
}

// Without locks a further row tells nothing new, and long scans have many.
#define READER(name, which, reach, is_further)                                                                                             \
    static int name(struct handler *handler, void *row, void *a, void *b, void *c, void *d) {                                              \
        return (is_further) && !takes_locks(handler) ? own(handler, which)(handler, row, a, b, c, d)                                       \
                                                     : read_row(which, reach, handler, row, a, b, c, d);                                   \
    }
READER(read_unique_key, READ_UNIQUE_KEY, BY_UNIQUE_KEY, false)
READER(read_at, READ_AT, BY_UNIQUE_KEY, false)
READER(read_last_of_key, READ_LAST_OF_KEY, BY_SCAN, false)
READER(read_first, READ_FIRST, BY_SCAN, false)
READER(read_last, READ_LAST, BY_SCAN, false)
READER(read_text, READ_TEXT, BY_SCAN, false)
READER(count_rows, COUNT_ROWS, BY_SCAN, false)
READER(read_next, READ_NEXT, BY_SCAN, true)
READER(read_previous, READ_PREVIOUS, BY_SCAN, true)
READER(read_next_of_key, READ_NEXT_OF_KEY, BY_SCAN, true)
READER(read_next_of_scan, READ_NEXT_OF_SCAN, BY_SCAN, true)
READER(read_next_of_range, READ_NEXT_OF_RANGE, BY_SCAN, true)

static int read_key(struct handler *handler, void *row, void *key, void *parts, void *how, void *unused) {
    return read_row(READ_KEY, (int)(intptr_t)how == READ_EXACT ? BY_ANY_KEY : BY_SCAN, handler, row, key, parts, how, unused);
}

static int read_range(struct handler *handler, void *first, void *last, void *is_one_key, void *is_sorted, void *unused) {
    return read_row(READ_RANGE, (uint8_t)(uintptr_t)is_one_key ? BY_ANY_KEY : BY_SCAN, handler, first, last, is_one_key, is_sorted, unused);
}

// The server asks for a further row of a key unless that is unique, and such a read counts as a scan. So the lookup is no longer open.
static int read_ranges(struct handler *handler, void *range, void *a, void *b, void *c, void *d) {
    struct use use;
    if (thread.lookup == handler && find_table(handler, &use)) {
        use.table->open_lookups -= use.table->open_lookups > 0;
        thread.lookup = NULL;
    }
    return own(handler, READ_RANGES)(handler, range, a, b, c, d);
}

// Under a shared lock InnoDB reads only the columns that the server asks for.
static int open_cursor(enum method which, struct handler *handler, void *index, void *is_sorted) {
    struct use use;
    thread.lookup = thread.lookup == handler ? NULL : thread.lookup;
    if (!takes_locks(handler)) {
        note_plain_read(handler);
    } else if (find_table(handler, &use)) {
        use.known->uses_first_index = which == OPEN_INDEX && (unsigned)(uintptr_t)index == 0;
        if (handler_row_lock(handler) == ROW_LOCK_SHARED) {
            server.read_primary_key(handler->table);
        }
    }
    return own(handler, which)(handler, index, is_sorted, NULL, NULL, NULL);
}

static int open_index(struct handler *handler, void *index, void *is_sorted) { return open_cursor(OPEN_INDEX, handler, index, is_sorted); }

static int open_scan(struct handler *handler, void *is_scan) { return open_cursor(OPEN_SCAN, handler, is_scan, NULL); }

static void unlock_row(struct handler *handler) {
    own(handler, UNLOCK_ROW)(handler, NULL, NULL, NULL, NULL, NULL);
    struct use use;
    if (takes_locks(handler) && find_table(handler, &use) && !locks_gaps(use.session)) {
        held_locks_drop_latest(&use.client->locks, use.table);
    }
}

// A write that fails has read something, and keeps a lock on it.
static int write_row(enum method which, struct handler *handler, void *row, void *new_row) {
    thread.depth++;
    const int error = own(handler, which)(handler, row, new_row, NULL, NULL, NULL);
    const bool has_read = error == ERROR_DUPLICATE || error == ERROR_NO_PARENT || error == ERROR_HAS_CHILD;
    struct use use;
    if (--thread.depth > 0 || (error && !has_read) || !find_table(handler, &use)) {
        return error;
    }
    if (error == ERROR_DUPLICATE) {
        held_locks_meet_duplicate(&use.client->locks, use.table);
    } else if (error) {
        use.table->has_failed_foreign_key = true;
    } else {
        use.table->has_writes |= which != DELETE;
        if (which != INSERT) {
            held_locks_change(&use.client->locks, use.table, name_row(&use, row), position());
        }
    }
    return error;
}

static int insert(struct handler *handler, void *row) {
    handler_note_row(handler, row);
    return write_row(INSERT, handler, row, NULL);
}

static int update(struct handler *handler, void *row, void *new_row) { return write_row(UPDATE, handler, row, new_row); }

static int delete(struct handler *handler, void *row) { return write_row(DELETE, handler, row, NULL); }

static void learn_layout(void *session) {
    static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
    static _Atomic int attempts;
    if (knows_layout || attempts == LAYOUT_ATTEMPTS) {
        return;
    }
    pthread_mutex_lock(&lock);
    if (!knows_layout && attempts < LAYOUT_ATTEMPTS) {
        attempts++;
        knows_layout = handler_layout_learn(plain.methods, session);
        protection_set(protection(), knows_layout);
    }
    pthread_mutex_unlock(&lock);
}

// The server turns the engine's error into the client's.
static int await_fresh_table(void *session) {
    const enum wait_end end = client_server->wants_fresh_reads(session) ? fresh_statement_reads(session) : WAIT_OVER;
    if (end == WAIT_IN_THE_WAY) {
        server.roll_back(session, 1);
        return ERROR_DEADLOCK;
    }
    if (end != WAIT_OVER) {
        client_server->fail(session, end);
    }
    return end == WAIT_OVER ? 0 : end == WAIT_KILLED && !has_plugin() ? ERROR_KILLED_IN_MARIADB : ERROR_LOCK_WAIT;
}

static void note_table(struct client *client, void *session, const char *database, const char *name) {
    const bool locks_tables = server.locks_tables(session);
    if (client->open_tables == 0 && client_server->has_transaction && !client_server->has_transaction(session)) {
        client_forget_locks(client);
    }
    if (locks_tables && client->open_tables == 0) {
        text_clear(&client->locked_tables);
    }
    if (locks_tables) {
        names_add(&client->locked_tables, database, name);
    }
}

static int lock_table(struct handler *handler, void *session, void *type) {
    const bool locks = (int)(intptr_t)type != F_UNLCK;
    const char *database;
    const char *name;
    struct client *client = client_provider ? client_find(session) : NULL;
    if (client && place_of(client, handler)->handler == handler) {
        place_of(client, handler)->handler = NULL; // another table's handler may get its address
    }
    const bool counts = client_provider && (!locks || client_server->kind_of(session) != RUN_BY_SERVER) &&
                        read_names(handler, &database, &name);
    if (counts && locks) {
        learn_layout(session);
        const int error = (client = client_of(session)) ? await_fresh_table(session) : ERROR_NO_MEMORY;
        if (error) {
            return error;
        }
        note_table(client, session, database, name);
    }
    const int error = own(handler, LOCK_TABLE)(handler, session, type, NULL, NULL, NULL);
    if (counts && client) {
        client->open_tables += locks && !error;
        client->open_tables -= !locks && client->open_tables > 0;
    }
    return error;
}

static const struct {
    enum symbol symbol;
    void *stand_in;
} hooks[METHODS] = {
    [LOCK_TABLE] = {SYMBOL_HANDLER_LOCK_TABLE, lock_table},
    [OPEN_INDEX] = {SYMBOL_HANDLER_OPEN_INDEX, open_index},
    [OPEN_SCAN] = {SYMBOL_HANDLER_OPEN_SCAN, open_scan},
    [READ_KEY] = {SYMBOL_HANDLER_READ_KEY, read_key},
    [READ_UNIQUE_KEY] = {SYMBOL_HANDLER_READ_UNIQUE_KEY, read_unique_key},
    [READ_LAST_OF_KEY] = {SYMBOL_HANDLER_READ_LAST_OF_KEY, read_last_of_key},
    [READ_FIRST] = {SYMBOL_HANDLER_READ_FIRST, read_first},
    [READ_LAST] = {SYMBOL_HANDLER_READ_LAST, read_last},
    [READ_NEXT] = {SYMBOL_HANDLER_READ_NEXT, read_next},
    [READ_PREVIOUS] = {SYMBOL_HANDLER_READ_PREVIOUS, read_previous},
    [READ_NEXT_OF_KEY] = {SYMBOL_HANDLER_READ_NEXT_OF_KEY, read_next_of_key},
    [READ_NEXT_OF_SCAN] = {SYMBOL_HANDLER_READ_NEXT_OF_SCAN, read_next_of_scan},
    [READ_AT] = {SYMBOL_HANDLER_READ_AT, read_at},
    [READ_TEXT] = {SYMBOL_HANDLER_READ_TEXT, read_text},
    [READ_RANGES] = {SYMBOL_HANDLER_READ_RANGES, read_ranges},
    [UNLOCK_ROW] = {SYMBOL_HANDLER_UNLOCK_ROW, unlock_row},
    [INSERT] = {SYMBOL_HANDLER_INSERT, insert},
    [UPDATE] = {SYMBOL_HANDLER_UPDATE, update},
    [DELETE] = {SYMBOL_HANDLER_DELETE, delete},
    [COUNT_ROWS] = {SYMBOL_HANDLER_COUNT_ROWS, count_rows},
    [READ_RANGE] = {SYMBOL_HANDLER_READ_RANGE, read_range},
    [READ_NEXT_OF_RANGE] = {SYMBOL_HANDLER_READ_NEXT_OF_RANGE, read_next_of_range},
};

// A method has the same place in all classes of handlers, and each class exports only those that it has of its own.
static int place_of_method(enum method which) {
    const int place = which == UNLOCK_ROW ? handler_layout_unlock_method() : vtable_index(SYMBOL_HANDLER_VTABLE, hooks[which].symbol);
    return place >= 0 ? place : vtable_index(SYMBOL_MYISAM_VTABLE, hooks[which].symbol);
}

static bool stand_in(struct handler_class *class, void *const *methods, const int *places, int count) {
    for (int which = 0; methods && which < count; which++) {
        class->own[which] = methods[places[which]];
    }
    class->methods = methods;
    bool ok = methods != NULL;
    for (int which = 0; ok && which < count; which++) {
        ok = vtable_put(methods + places[which], hooks[which].stand_in);
    }
    return ok;
}

// In MariaDB a partitioned table has one of InnoDB's handlers for each partition.
static bool stand_in_for_all(void) {
    const int count = has_plugin() ? METHODS : COUNT_ROWS;
    int places[METHODS];
    for (int which = 0; which < count; which++) {
        if ((places[which] = place_of_method(which)) < 0) {
            return false;
        }
    }
    return stand_in(&plain, handler_methods_of_innodb(), places, has_plugin() ? READ_RANGE : count) &&
           (!has_plugin() || stand_in(&partitioned, handler_methods_of_partitions(), places, count));
}

void row_hooks_install(void) {
    static atomic_flag is_installed = ATOMIC_FLAG_INIT;
    if (!client_provider || protection_is_off(protection()) || atomic_flag_test_and_set(&is_installed)) {
        return;
    }
    const bool works = symbol_bind(&server.isolation, SYMBOL_THD_TX_ISOLATION) && symbol_bind(&server.command, SYMBOL_THD_SQL_COMMAND) &&
                       symbol_bind(&server.locks_tables, SYMBOL_THD_IN_LOCK_TABLES) &&
                       symbol_bind(&server.read_primary_key, SYMBOL_PREPARE_FOR_POSITION) &&
                       symbol_bind(&server.roll_back, SYMBOL_MARK_TRANSACTION_TO_ROLLBACK) && stand_in_for_all();
    if (!works) {
        protection_turn_off(protection());
    } else if (client_session()) {
        learn_layout(client_session());
    }
}
