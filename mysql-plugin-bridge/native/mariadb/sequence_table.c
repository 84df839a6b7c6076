// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "sequence_table.h"

#include "frm.h"
#include "hidden_members.h"
#include "server_classes.h"
#include "table_share.h"
#include "vtable.h"

#include <fcntl.h>
#include <string.h>
#include <time.h>

enum { METHODS_MAX = 512 }; // of a handler
enum { STAND_IN_BYTES = 8192, CALL_WORDS = 64, ER_CANT_OPEN_FILE = 1016 };
enum { TYPE_TINYINT = 1, TYPE_SMALLINT = 2, TYPE_INT = 3, TYPE_MEDIUMINT = 9 };

struct counted_name {
    const char *at;
    size_t length;
};

// These are the first members of three of the server's classes. Probes find the other members.
struct open_table {
    const void *share;
    struct sequence_handler *handler;
};

struct sequence_handler {
    void *const *functions;
    const void *share;
    struct open_table *table;
};

struct sequence_state {
    int64_t end, minimum, maximum;
};

static struct {
    int (*write_row)(struct sequence_handler *handler, const uint8_t *record);
    int (*open)(struct sequence_handler *handler, const char *path, int mode, unsigned flags);
    int (*lock_table)(struct sequence_handler *handler, void *session, int kind);
    int (*end_statement)(struct sequence_handler *handler);
    int (*create)(struct sequence_handler *handler, const char *path, void *table, void *options);
    const struct counted_name *(*engine)(struct sequence_handler *handler);
    void *(*session)(void);
    uint64_t (*transaction)(const void *session); // UINT64_MAX: it has none
    void (*raise_error)(unsigned error, const char *format, unsigned long flags, ...);
    void (*lock)(void *state, struct open_table *table);
    void (*unlock)(void *state, struct open_table *table);
    void (*continue_at)(struct sequence_state *state, long long value);
    void (*fill_record)(struct sequence_state *state, struct open_table *table);
    int (*write)(struct sequence_state *state, struct open_table *table, bool has_all_columns);
    const unsigned long *id;
    void *const *functions;
    size_t adds_no_keys_offset; // in a session
    size_t state_offset;        // in a handler
    size_t logs_rows_offset;    // of the answer that a handler remembers. The byte before it says whether there is one
} server;

static struct sequence_hooks hooks;

static struct sequence_state *state_of(const struct sequence *sequence) {
    return *(struct sequence_state **)((char *)sequence->handler + server.state_offset);
}

static bool is_of_innodb(struct sequence_handler *handler) { return strcmp(server.engine(handler)->at, "InnoDB") == 0; }

static bool find_sequence(struct sequence_handler *handler, struct sequence *sequence) {
    sequence->handler = handler;
    return table_share_read_names(handler->share, &sequence->database, &sequence->name) && is_of_innodb(handler);
}

// The server would map the table for each statement that may draw a value, and would keep that map for a later transaction.
static void decide_logging(struct sequence_handler *handler) {
    struct sequence sequence;
    if (hooks.is_unlogged() && find_sequence(handler, &sequence)) {
        uint8_t *logs_rows = (uint8_t *)handler + server.logs_rows_offset;
        logs_rows[-1] = true;
        logs_rows[0] = false;
    }
}

// InnoDB would try to add a key of the temporary table to the write set, and fail.
static int write_temporary_row(struct sequence_handler *handler, const uint8_t *record) {
    bool *adds_no_keys = (bool *)server.session() + server.adds_no_keys_offset;
    const bool before = *adds_no_keys;
    *adds_no_keys = true;
    const int error = server.write_row(handler, record);
    *adds_no_keys = before;
    return error;
}

static int write_row(struct sequence_handler *handler, const uint8_t *record) {
    struct sequence sequence;
    if (find_sequence(handler, &sequence)) {
        return hooks.write(&sequence, record);
    }
    return is_of_innodb(handler) ? write_temporary_row(handler, record) : server.write_row(handler, record);
}

static int fail(void) { return SEQUENCE_NOT_WRITTEN; }

// The server exports no function that begins a transaction of wsrep, but each write of a sequence does that first. This write goes to a
// stand-in for the engine, in which everything fails. A handler has its engine, its state, and the flag of its lock side by side.
static void begin_transaction(const struct sequence_handler *handler) {
    void *failures[METHODS_MAX];
    for (size_t i = 0; i < METHODS_MAX; i++) {
        failures[i] = (void *)fail;
    }
    void *engine[STAND_IN_BYTES / sizeof(void *)] = {failures};
    _Alignas(16) uint8_t copy[STAND_IN_BYTES] = {0};
    memcpy(copy, handler, server.state_offset + sizeof(void *));
    memcpy(copy + server.state_offset - sizeof(void *), &(void *){engine}, sizeof(void *));
    copy[server.state_offset + sizeof(void *)] = true;
    server.write_row((struct sequence_handler *)copy, NULL);
}

// The first statement that opens a sequence reads its row, and commits that read. With autocommit that ends the statement's transaction,
// so the rows that the statement goes on to write would stay on this node.
static int open_table(struct sequence_handler *handler, const char *path, int mode, unsigned flags) {
    const void *session = server.session();
    const bool had_transaction = session && server.transaction(session) != UINT64_MAX;
    const int error = server.open(handler, path, mode, flags);
    if (!error && had_transaction && server.transaction(session) == UINT64_MAX) {
        begin_transaction(handler);
        if (server.transaction(session) == UINT64_MAX) {
            server.raise_error(ER_CANT_OPEN_FILE, "The statement would not be replicated, since it has opened a sequence. Repeat it", 0);
        }
    }
    return error;
}

static int lock_table(struct sequence_handler *handler, void *session, int kind) {
    struct sequence sequence;
    hooks.touch();
    if (kind == F_WRLCK && find_sequence(handler, &sequence)) {
        ((uint8_t *)handler)[server.logs_rows_offset - 1] = false; // the table's last user may have been another kind of session
        decide_logging(handler);
        hooks.lock(&sequence);
    }
    return server.lock_table(handler, session, kind);
}

// The server has just forgotten the answer. In a trigger and under LOCK TABLES the next statement does not lock the table again.
static int end_statement(struct sequence_handler *handler) {
    decide_logging(handler);
    return server.end_statement(handler);
}

static int create(struct sequence_handler *handler, const char *path, void *table, void *options) {
    hooks.touch();
    return server.create(handler, path, table, options);
}

// The lock of a sequence sets a flag in the handler, which follows the pointer to the sequence's state.
static bool probe_state(void) {
    _Alignas(16) uint8_t state[STAND_IN_BYTES] = {0};
    _Alignas(16) uint8_t handler[STAND_IN_BYTES] = {0};
    struct open_table table = {NULL, (struct sequence_handler *)handler};
    server.lock(state, &table);
    const uint8_t *flag = memchr(handler, true, sizeof handler);
    server.unlock(state, &table);
    server.state_offset = flag ? (size_t)(flag - handler) - sizeof(void *) : 0;
    return server.state_offset > sizeof(struct sequence_handler) && server.state_offset % sizeof(void *) == 0;
}

static bool probe_flags(void) {
    server.logs_rows_offset = hidden_member_offset(SYMBOL_HANDLER_LOGS_ROWS);
    server.adds_no_keys_offset = hidden_member_offset(SYMBOL_WSREP_THD_IGNORE_TABLE);
    return server.logs_rows_offset > sizeof(struct sequence_handler) && server.logs_rows_offset < server.state_offset &&
           server.adds_no_keys_offset > 0;
}

bool sequence_table_install(const struct sequence_hooks *given) {
    // A function has the same place in all handlers, and Aria's are exported.
    const struct {
        enum symbol of_aria;
        void *original;
        void *stand_in;
    } functions[] = {{SYMBOL_HANDLER_ENGINE_NAME, &server.engine, NULL},
                     {SYMBOL_ARIA_WRITE_ROW, &server.write_row, (void *)write_row},
                     {SYMBOL_ARIA_OPEN, &server.open, (void *)open_table},
                     {SYMBOL_ARIA_EXTERNAL_LOCK, &server.lock_table, (void *)lock_table},
                     {SYMBOL_ARIA_RESET, &server.end_statement, (void *)end_statement},
                     {SYMBOL_ARIA_CREATE, &server.create, (void *)create}};
    hooks = *given;
    server.id = symbol_address(SYMBOL_MARIADB_SERVER_ID);
    server.functions = server_class_methods("ha_sequence");
    bool works = server.id && server.functions && symbol_bind(&server.session, SYMBOL_CURRENT_THD) &&
                 symbol_bind(&server.transaction, SYMBOL_WSREP_THD_TRANSACTION_ID) &&
                 symbol_bind(&server.raise_error, SYMBOL_MY_PRINTF_ERROR) &&
                 symbol_bind(&server.lock, SYMBOL_SEQUENCE_WRITE_LOCK) && symbol_bind(&server.unlock, SYMBOL_SEQUENCE_WRITE_UNLOCK) &&
                 symbol_bind(&server.continue_at, SYMBOL_SEQUENCE_ADJUST_VALUES) && symbol_bind(&server.write, SYMBOL_SEQUENCE_WRITE) &&
                 symbol_bind(&server.fill_record, SYMBOL_SEQUENCE_STORE_FIELDS) && probe_state() && probe_flags();
    for (size_t i = 0; works && i < sizeof functions / sizeof *functions; i++) {
        const int index = server_class_index("ha_maria", functions[i].of_aria);
        works = index >= 0;
        if (works) {
            void *const *place = server.functions + index;
            memcpy(functions[i].original, place, sizeof *place);
            works = !functions[i].stand_in || vtable_put(place, functions[i].stand_in);
        }
    }
    return works;
}

static bool is_table_of_sequence(const void *address) {
    struct open_table table;
    struct sequence_handler handler;
    return hidden_member_peek(address, &table, sizeof table) && hidden_member_peek(table.handler, &handler, sizeof handler) &&
           handler.functions == server.functions && handler.table == address;
}

bool sequence_of_call(const void *call, struct sequence *sequence) {
    static _Atomic size_t table_word;
    struct open_table *const *words = call;
    for (size_t word = 1; !table_word && word < CALL_WORDS; word++) {
        void *address;
        if (hidden_member_peek(words + word, &address, sizeof address) && is_table_of_sequence(address)) {
            table_word = word;
        }
    }
    const struct open_table *table = table_word ? words[table_word] : NULL;
    return table && table->handler->functions == server.functions && find_sequence(table->handler, sequence);
}

int64_t sequence_end(const struct sequence *sequence) {
    server.lock(state_of(sequence), sequence->handler->table);
    const int64_t end = state_of(sequence)->end;
    server.unlock(state_of(sequence), sequence->handler->table);
    return end;
}

void sequence_drop_cache(const struct sequence *sequence) {
    server.lock(state_of(sequence), sequence->handler->table);
    sequence_cache_from(sequence, state_of(sequence)->end);
    server.unlock(state_of(sequence), sequence->handler->table);
}

void sequence_rewrite(const struct sequence *sequence) {
    server.lock(state_of(sequence), sequence->handler->table);
    server.write(state_of(sequence), sequence->handler->table, true);
    server.unlock(state_of(sequence), sequence->handler->table);
}

int sequence_write(const struct sequence *sequence, const uint8_t *record) { return server.write_row(sequence->handler, record); }

int sequence_write_until(const struct sequence *sequence, const uint8_t *record, int64_t end) {
    state_of(sequence)->end = end;
    server.fill_record(state_of(sequence), sequence->handler->table);
    return sequence_write(sequence, record);
}

void sequence_cache_from(const struct sequence *sequence, int64_t first) { server.continue_at(state_of(sequence), first); }

// From MariaDB 11.5 on, the values may have any type of integer.
static size_t bytes_of(uint8_t type) {
    return type == TYPE_TINYINT ? 1 : type == TYPE_SMALLINT ? 2 : type == TYPE_MEDIUMINT ? 3 : type == TYPE_INT ? 4 : 8;
}

bool sequence_read_row(const struct sequence *sequence, const uint8_t *record, struct sequence_row *row) {
    struct frm frm;
    const bool is_read = frm_read(sequence->database, sequence->name, &frm) && frm.column_count == SEQUENCE_COLUMNS;
    *row = (struct sequence_row){.sequence = *sequence};
    for (size_t i = 0; is_read && i < SEQUENCE_COLUMNS; i++) {
        row->types[i] = frm.columns[i].type;
        memcpy(&row->values[i], record + frm.columns[i].offset, bytes_of(row->types[i]));
    }
    frm_free(&frm);
    // The state has these with their signs.
    const struct sequence_state *state = state_of(sequence);
    const bool agrees = memcmp(&state->maximum, &row->values[SEQUENCE_MAXIMUM], bytes_of(row->types[SEQUENCE_MAXIMUM])) == 0;
    row->values[SEQUENCE_END] = state->end;
    row->values[SEQUENCE_MINIMUM] = state->minimum;
    row->values[SEQUENCE_MAXIMUM] = state->maximum;
    return is_read && agrees;
}

static void add_byte(struct text *body, size_t value) { text_add(body, &(uint8_t){(uint8_t)value}, 1); }

static void add_name(struct text *body, const char *name) {
    add_byte(body, strlen(name));
    text_add(body, name, strlen(name) + 1);
}

// Both kinds of event begin with the table's id and flags.
static void add_event(struct text *events, enum binlog_type type, uint16_t flags, const struct text *body) {
    const size_t begin = events->length;
    binlog_add_header(events, type, TABLE_ID_BYTES + sizeof flags + body->length);
    text_add(events, &(uint64_t){1}, TABLE_ID_BYTES);
    text_add(events, &flags, sizeof flags);
    text_add(events, body->at, body->length);
    events->failed |= body->failed;
    if (!events->failed) {
        memcpy(events->at + begin, &(uint32_t){(uint32_t)time(NULL)}, sizeof(uint32_t));
        memcpy(events->at + begin + EVENT_SERVER_ID_OFFSET, &(uint32_t){(uint32_t)*server.id}, sizeof(uint32_t));
    }
}

void sequence_add_events(const struct sequence_row *row, struct text *events) {
    enum { NO_METADATA = 0, NO_COLUMN = 0, ALL_COLUMNS = 0xFF };
    struct text map = {0};
    add_name(&map, row->sequence.database);
    add_name(&map, row->sequence.name);
    add_byte(&map, SEQUENCE_COLUMNS);
    text_add(&map, row->types, sizeof row->types);
    add_byte(&map, NO_METADATA);
    add_byte(&map, NO_COLUMN); // may be NULL
    add_event(events, BINLOG_TABLE_MAP, 0, &map);
    text_free(&map);

    struct text image = {0};
    add_byte(&image, SEQUENCE_COLUMNS);
    add_byte(&image, ALL_COLUMNS); // are present
    add_byte(&image, NO_COLUMN);   // is NULL
    for (size_t i = 0; i < SEQUENCE_COLUMNS; i++) {
        text_add(&image, &row->values[i], bytes_of(row->types[i]));
    }
    add_event(events, BINLOG_INSERT_V1, ROWS_END_STATEMENT, &image);
    text_free(&image);
}
