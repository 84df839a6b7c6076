// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Mutated events and texts for all that the plugin reads: fuzz_readers [CASES [SEED]]. Each input is a block of exactly its size.
#include "samples.h"

#include "base/frames.h"
#include "mysql/admission/turns.h"
#include "mysql/apply/replay.h"
#include "mysql/commit/changes.h"
#include "mysql/server/gtids.h"
#include "mysql/snapshot/snapshot.h"
#include "mysql/statements/names.h"
#include "mysql/statements/series.h"
#include "sql/account_ddl.h"
#include "sql/routine_ddl.h"
#include "sql/table_ddl.h"
#include "sql/written_tables.h"

#include <signal.h>

void __sanitizer_set_death_callback(void (*callback)(void)); // the linter lacks its header

enum { CASES = 6000, INPUT_MAX = 1024, SECONDS_A_CASE = 60 };

static uint64_t seed = 1;
static uint64_t number; // of the case
static uint64_t state;
static struct sql sql;
static struct replayer replayer;
static struct {
    uint64_t rows, collected, replayed, turns, tables, requests, positions;
} taken;

// NOLINTNEXTLINE(bugprone-signal-handler): the process ends
static void tell_where(void) { dprintf(STDERR_FILENO, "case %llu of seed %llu\n", (unsigned long long)number, (unsigned long long)seed); }

static void on_signal(int which) {
    (void)which;
    tell_where();
    _exit(EXIT_FAILURE);
}

// SplitMix64
static size_t below(size_t bound) {
    uint64_t z = state += 0x9E3779B97F4A7C15;
    z = (z ^ z >> 30) * 0xBF58476D1CE4E5B9;
    z = (z ^ z >> 27) * 0x94D049BB133111EB;
    return (z ^ z >> 31) % bound;
}

#define ONE_OF(array) ((array)[below(COUNT(array))])

// An event mostly keeps a true length, or little would get behind binlog_next.
static void add_mutated(struct text *to, struct bytes from, bool is_event) {
    static const uint8_t edges[] = {0, 1, 2, 4, 5, 15, 127, 128, 246, 247, 251, 252, 253, 254, 255, '`', '\'', '\\', ':', '-', '/', '['};
    uint8_t bytes[INPUT_MAX];
    size_t length = from.length;
    CHECK(length < INPUT_MAX / 2);
    memcpy(bytes, from.at, length);
    for (size_t left = below(4); left > 0 && length > 0; left--) {
        const size_t at = below(length);
        switch (below(6)) {
        case 0: length = at; break;
        case 1: memmove(bytes + at, bytes + at + 1, --length - at); break;
        case 2: memmove(bytes + at + 1, bytes + at, length++ - at); break;
        case 3: bytes[at] ^= 1 << below(8); break;
        default: bytes[at] = ONE_OF(edges);
        }
    }
    if (is_event && length >= EVENT_HEADER && below(16) > 0) {
        put_u32(bytes + EVENT_LENGTH_OFFSET, (uint32_t)length);
    }
    text_add(to, bytes, length);
}

// Takes the text. To be freed.
static struct bytes exactly(struct text *text) {
    CHECK(text->at);
    uint8_t *block = malloc(text->length ? text->length : 1);
    const struct bytes bytes = {memcpy(block, text->at, text->length), text->length};
    text_free(text);
    return bytes;
}

static bool is_within(struct bytes part, struct bytes whole) {
    return part.length == 0 || (part.at >= whole.at && part.length <= (size_t)(whole.at + whole.length - part.at));
}

// With any keys over the columns of the map, which the information schema would not agree to.
static void read_rows(const struct table_map *map, struct bytes event) {
    static struct column columns[COLUMNS_MAX];
    if (!binlog_read_columns(map, columns)) {
        return;
    }
    struct key key = {.role = (enum key_role)below(4), .cascades_delete = below(2), .database = "d", .table = "t", .part_count = 2};
    for (size_t i = 0; i < key.part_count; i++) {
        const size_t column = below(map->column_count);
        const bool is_string = columns[column].kind >= COLUMN_STRING;
        key.parts[i] = (struct key_part){.column = column, .collation = is_string && below(2) ? server.charset(COLLATION_LATIN1, 0) : NULL,
                                         .prefix = is_string ? below(4) : 0, .is_utf8 = below(2), .ignores_no_blanks = below(2),
                                         .may_be_padded = below(2), .is_period = !below(4), .is_version_end = !below(4)};
    }
    const struct table table = {.database = "d", .name = "t", .column_count = map->column_count, .columns = columns, .key_count = 1,
                                .keys = &key, .collator = &server_collator};
    struct write_set ws = {0};
    struct keys keys = {.ws = &ws};
    taken.rows += keys_add_rows(&keys, &table, event);
    CHECK(!keys.failed);
    text_free(&keys.scratch);
    ws_free(&ws);
}

static void read_each(struct bytes events) {
    struct table_map map;
    struct bytes of_map = {0};
    for (struct bytes found; binlog_next(&events, &found);) {
        struct text copy = {0};
        text_add(&copy, found.at, found.length);
        struct bytes event = exactly(&copy);
        struct query query;
        struct table_map next;
        CHECK(!binlog_read_query(event, &query) || is_within(query.text, event));
        if (of_map.at) {
            read_rows(&map, event);
        }
        if (binlog_read_table_map(event, &next) && binlog_type(event) == BINLOG_TABLE_MAP) {
            CHECK(is_within(next.metadata, event) && is_within((struct bytes){next.types, next.column_count}, event));
            free((void *)of_map.at);
            map = next;
            of_map = event;
        } else {
            free((void *)event.at);
        }
    }
    free((void *)of_map.at);
}

static unsigned collect(struct bytes events, size_t piece_length, struct write_set *ws) {
    static THD client;
    static const struct spill_place heap;
    struct changes changes = {.keys.ws = ws, .spills = &heap};
    client_begin(&client, events);
    client.transaction.piece_length = piece_length;
    changes_collect(&changes, &client.observed);
    changes_free(&changes);
    free(client.transaction.piece);
    return changes.error;
}

// The fake server checks the form of each BINLOG statement.
static void apply(struct bytes events) {
    if (replay(&replayer, &sql, events, 101)) {
        taken.replayed++;
    } else {
        CHECK(sql.error);
        replay_undo(&replayer, &sql);
    }
    CHECK(replayer.piece.length == 0 && replayer.maps.length == 0);
    ran(NULL);
}

static void fuzz_events(void) {
    static const char *const changes[] = {"=named 1|a|b>2|A|NULL", "-owner 1|2", "+coded 1|ab", "-code ab", "+real -0.0",
                                          "=prefixed 1|abc>1|-", "ALTER EVENT e ENABLE", "RENAME TABLE caf\351 TO `b`"};
    struct text whole = {0};
    const size_t kind = below(8);
    if (kind == 0) {
        add_turn(&whole, below(4), below(2), "t");
    } else if (kind < 4) {
        add_change(&whole, below(4) ? ONE_OF(changes) : "SAVEPOINT `a`");
        if (kind == 1) { // as MariaDB's
            binlog_add_header(&whole, BINLOG_ANNOTATION, 0);
            add_map(&whole, "t");
            add_rows(&whole, "t", BINLOG_INSERT_V1 + below(3), "1|a", NULL, below(2));
        }
        add_change(&whole, ONE_OF(changes));
    }
    struct text mutated = {0};
    struct bytes rest = whole.length ? bytes_of(&whole) : sample((enum sample)below(SAMPLES));
    for (struct bytes event; binlog_next(&rest, &event);) {
        if (below(2)) {
            add_mutated(&mutated, event, true);
        } else {
            text_add(&mutated, event.at, event.length);
        }
    }
    text_free(&whole);
    const struct bytes events = exactly(&mutated);
    read_each(events);
    apply(events);
    taken.turns += turns_hear(events, &(wsrep_uuid_t){{9}}) && turns_hold("d", "t");
    if (below(16) == 0) {
        turns_forget();
    }
    if (below(4) == 0) { // where the pieces end changes nothing
        struct write_set a = {0};
        struct write_set b = {0};
        const unsigned error = collect(events, 0, &a);
        CHECK(collect(events, 1 + below(80), &b) == error && a.key_count == b.key_count && a.data.length == b.data.length);
        CHECK(!a.data.length || memcmp(a.data.at, b.data.at, a.data.length) == 0);
        taken.collected += !error;
        ws_free(&a);
        ws_free(&b);
    }
    free((void *)events.at);
}

static void fuzz_statement(void) {
    static const char *const verbs[] = {"CREATE TABLE ", "DROP TABLE ", "ALTER ", "CREATE DEFINER=", "DROP DATABASE ", "SET ", "",
                                        "UPDATE ", "DELETE ", "GRANT ", "ALTER USER REQUIRE ISSUER ", "CREATE FUNCTION f() RETURNS ENUM"};
    static const char *const words[] = {"TABLE ", "EVENT ", "IF EXISTS ", "TO ", "ENGINE", "ENABLE ", "DO ", "LIKE ", "gtid_purged ",
                                        "ADD ", "CHANGE ", "DEFAULT ", "AUTO_INCREMENT ", "ON ", "DROP ", "uuid", "SET ", "FROM ",
                                        "MyISAM", "a", "\351", "`", "``", "'", "\"", "\\", ".", ",", "(", ")", "=", "@", " ", "\n", "#",
                                        "-- ", "--", "/*", "/*!", "/*!50100", "/*!9", "*/", "COMMENT "};
    struct text text = {0};
    text_format(&text, "%s", ONE_OF(verbs));
    for (size_t left = below(12); left > 0; left--) {
        text_format(&text, "%s", ONE_OF(words));
    }
    struct text mutated = {0};
    add_mutated(&mutated, bytes_of(&text), false);
    const struct bytes input = exactly(&mutated);
    struct text converted = {0};
    const struct statement statement = names_readable(input, server.charset(below(2) ? COLLATION_LATIN1 : 999, 0), state, &converted);
    text_clear(&text);
    folds_names = (unsigned)below(2);
    statement_add_tables(&statement, "d", &text);
    statement_add_model(&statement, "d", &text);
    statement_add_trigger_table(&statement, "d", &text);
    statement_add_database(&statement, "d", &text);
    statement_add_objects(&statement, "d", &text);
    names_fold(&text);
    size_t length = 0;
    for (const char *database = NULL, *table = NULL; names_next(&text, &database, &table); taken.tables++) {
        length += strlen(database) + strlen(table) + 2;
    }
    CHECK(length == text.length);
    const struct table_ddl ddl = table_ddl_read(&statement);
    CHECK(!(ddl.creates && ddl.numbered.kind != TOKEN_END) && !(ddl.creates && statement_changes_gtids(&statement)));
    CHECK(!table_ddl_drops_column(&statement, "absent"));
    text_clear(&text);
    struct series_difference found;
    CHECK(!series_find_difference(&statement, "d", (struct version_range){80033, 90704}, &found) || found.word.length > 0);
    statement_add_disabled_event(&statement, &text);
    CHECK(text.length >= statement.length);
    written_tables_add(&statement, "d", &text);
    account_ddl_add_with_escaped_names(&statement, &statement, &text);
    account_ddl_add_with_column_privileges(&statement, &statement, &text);
    routine_ddl_add_with_sent_strings(&statement, &statement, &text);
    text_free(&text);
    text_free(&converted);
    free((void *)input.at);
}

static void fuzz_texts(void) {
    static const char request[] = "clone\0[::1]:4444/0123456789abcdef0123456789abcdef/Aa.0456789abcdef0123456789abcdef";
    static const char set[] = HISTORY ":1-9223372036854775807:7,\nf:1";
    struct text text = {0};
    add_mutated(&text, (struct bytes){(const uint8_t *)request, sizeof request}, false);
    struct bytes input = exactly(&text);
    struct snapshot_request read;
    if (snapshot_read_request(input.at, input.length, &read)) {
        CHECK(!strpbrk(read.greeting, "'\\") && !strpbrk(read.password, "'\\") && read.address.port <= UINT16_MAX); // both go into SQL
        taken.requests++;
    }
    free((void *)input.at);
    add_mutated(&text, (struct bytes){(const uint8_t *)set, sizeof set - 1}, false);
    text_add(&text, "", 1);
    input = exactly(&text);
    wsrep_uuid_t uuid;
    taken.positions += uuid_from_text((const char *)input.at, &uuid) && gtids_first_end((const char *)input.at, HISTORY) > 0;
    gtids_add_others((const char *)input.at, HISTORY, &text);
    CHECK(text.length < input.length);
    text_free(&text);
    free((void *)input.at);
}

int main(int argc, char **argv) {
    const uint64_t cases = argc > 1 ? strtoull(argv[1], NULL, 10) : CASES;
    state = seed = argc > 2 ? strtoull(argv[2], NULL, 10) : seed;
    __sanitizer_set_death_callback(tell_where);
    signal(SIGABRT, on_signal);
    signal(SIGALRM, on_signal);
    static struct fake sidecar;
    fake_server_start();
    schema_script();
    cluster_start(&sidecar);
    for (; number < cases; number++) {
        alarm(SECONDS_A_CASE);
        fuzz_events();
        fuzz_statement();
        fuzz_texts();
    }
    replay_free(&replayer);
    sql_close(&sql);
    cluster_stop(&sidecar);
    printf("%zu cases; taken: %zu events of rows, %zu caches, %zu write sets, %zu turns, %zu tables, %zu requests, %zu positions\n", cases,
           taken.rows, taken.collected, taken.replayed, taken.turns, taken.tables, taken.requests, taken.positions);
    // Garbage that is all refused at once would show nothing.
    const uint64_t least = cases / 100;
    CHECK(taken.rows >= least && taken.collected >= least && taken.replayed >= least && taken.turns >= least);
    CHECK(taken.tables >= least && taken.requests >= least && taken.positions >= least);
    puts("fuzz: ok");
    return 0;
}
