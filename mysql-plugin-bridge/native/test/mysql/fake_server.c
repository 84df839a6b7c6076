// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "fake_server.h"

#include "mysql/commit/catalog.h"
#include "mysql/commit/commits.h"
#include "mysql/node/keeper.h"
#include "mysql/node/system_variables.h"
#include "mysql/server/settings.h"
#include "mysql/statements/kinds.h"

#include <ctype.h>
#include <fnmatch.h>
#include <string.h>

enum { SCRIPT_MAX = 192, GTID_ASSIGNED = 1 };

struct line {
    char pattern[160];
    const char *rows;
    unsigned error;
};

_Atomic int shutdowns;
unsigned folds_names;

static _Thread_local THD *current;
static _Atomic uint32_t last_thread_id;

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t changed = PTHREAD_COND_INITIALIZER;
static struct line script[SCRIPT_MAX];
static size_t script_length;
static const char *hold;
static _Atomic int held;
static struct text transcript;
static const char *executed_others = "";
static _Atomic uint32_t executed[SEQNOS_MAX];

// ---- caches. Each piece is a block of its own, so that the sanitizer sees a read beyond it, or after the next call.
static void *const cache_functions[3];

static struct cache *cache_of(const void *storage) { return (struct cache *)((const char *)storage - CACHE_STORAGE_OFFSET); }

static unsigned long long cache_length(const void *storage) { return cache_of(storage)->rest.length; }

static bool cache_next(void *storage, unsigned char **at, unsigned long long *length) {
    struct cache *cache = cache_of(storage);
    free(cache->piece);
    *length = cache->piece_length && cache->piece_length < cache->rest.length ? cache->piece_length : cache->rest.length;
    *at = cache->piece = *length ? memcpy(malloc(*length), cache->rest.at, *length) : NULL;
    cache->rest = (struct bytes){cache->rest.at + *length, cache->rest.length - *length};
    return false;
}

static bool cache_begin(void *storage, unsigned char **at, unsigned long long *length) {
    CHECK(cache_length(storage) > 0); // a real one would take none of its session's later transactions
    return cache_next(storage, at, length);
}

// ---- collations: both ignore case, and latin1's also blanks at the end
static void hash_text(const CHARSET *charset, const uint8_t *text, size_t length, uint64_t *hash, uint64_t *step) {
    while (charset->number == COLLATION_LATIN1 && length > 0 && text[length - 1] == ' ') {
        length--;
    }
    for (size_t i = 0; i < length; i++) {
        *hash = (*hash ^ (uint64_t)tolower(text[i])) * 0x100000001B3 + *step;
    }
}

static int compare_texts(const CHARSET *charset, const uint8_t *a, size_t a_length, const uint8_t *b, size_t b_length) {
    return server_collation_hash(charset, a, a_length) != server_collation_hash(charset, b, b_length);
}

static const CHARSET *charset_of(unsigned collation, int flags) {
    (void)flags;
    static const struct collation_functions functions = {.compare = compare_texts, .hash = hash_text};
    static const CHARSET latin1 = {.number = COLLATION_LATIN1, .collation = &functions};
    static const CHARSET utf8 = {.number = COLLATION_UTF8MB4, .collation = &functions};
    return collation == COLLATION_LATIN1 ? &latin1 : collation <= COLLATION_UTF8MB4 ? &utf8 : NULL;
}

static void to_lower(char *name) {
    for (; *name; name++) {
        *name = (char)tolower((unsigned char)*name);
    }
}

static size_t convert(char *to, size_t room, const CHARSET *to_charset, const char *from, size_t length, const CHARSET *from_charset,
                      unsigned *errors) {
    CHECK(to_charset->number == COLLATION_UTF8MB4 && room >= 2 * length);
    size_t written = *errors = 0;
    for (size_t i = 0; i < length; i++) {
        const uint8_t c = (uint8_t)from[i];
        const bool widens = c >= 0x80 && from_charset->number == COLLATION_LATIN1;
        if (widens) {
            to[written++] = (char)(0xC0 | c >> 6);
        }
        to[written++] = (char)(widens ? c & 0xBF : c);
    }
    return written;
}

// ---- commands. Of each the beginning of its text, as the tests write it.
static const char *const COMMANDS[][2] = {
    {"commit", "COMMIT"}, {"alter_table", "ALTER TABLE "}, {"create_table", "CREATE TABLE "}, {"drop_table", "DROP TABLE "},
    {"truncate", "TRUNCATE "}, {"drop_db", "DROP DATABASE "}, {"alter_db", "ALTER DATABASE "}, {"create_user", "CREATE USER "},
    {"create_trigger", "CREATE TRIGGER "}, {"drop_trigger", "DROP TRIGGER "}, {"create_view", "CREATE VIEW "}, {"analyze", "ANALYZE "},
    {"create_procedure", "CREATE PROCEDURE "}, {"create_event", "CREATE EVENT "}, {"insert", "INSERT "}, {"call_procedure", "CALL "},
    {"create_spatial_reference_system", "CREATE SPATIAL "}, {"of_a_later_server", "CREATE NOVELTY "}, {"error", ""}};
static struct server_text command_names[COUNT(COMMANDS)];
static unsigned command_flags[COUNT(COMMANDS)];

int command_named(const char *name) {
    size_t command = 0;
    while (command + 1 < COUNT(COMMANDS) && strcmp(COMMANDS[command][0], name) != 0) {
        command++;
    }
    return (int)command;
}

static int command_in(struct bytes events) {
    struct query query;
    for (struct bytes event; binlog_next(&events, &event);) {
        for (size_t i = 0; i + 1 < COUNT(COMMANDS) && binlog_type(event) == BINLOG_QUERY && binlog_read_query(event, &query); i++) {
            const size_t length = strlen(COMMANDS[i][1]);
            if (query.text.length >= length && memcmp(query.text.at, COMMANDS[i][1], length) == 0) {
                return (int)i;
            }
        }
    }
    return command_named("commit");
}

static int command_of(const THD *thread) { return thread->command; }

// ---- variables. The plugin gets the place of a global value as its handle for the variable.
struct zone {
    const struct server_text *(*const *functions)(const void *zone);
    struct server_text name;
};

static const struct server_text *name_of_zone(const void *zone) { return &((const struct zone *)zone)->name; }

uint64_t time_zone(bool is_system) {
    static const struct server_text *(*const functions[])(const void *) = {name_of_zone};
    static const struct zone zones[] = {{functions, {"+13:00", 6}}, {functions, {"SYSTEM", 6}}};
    return (uintptr_t)&zones[is_system];
}

static uint64_t globals[SERVER_VARIABLES];

static const void *session_place(void *variable, THD *thread) { return &thread->variables[(uint64_t *)variable - globals]; }

static struct server_text query_of(THD *thread) {
    (void)thread;
    return (struct server_text){NULL, 0};
}

static const CHARSET *client_charset(THD *thread) {
    (void)thread;
    return NULL;
}

static const void *global_place(void *variable) { return variable; }

static void set_globals(void) {
    static const struct server_locale english;
    globals[VARIABLE_TIME_ZONE] = time_zone(true);
    globals[VARIABLE_LOCALE] = (uintptr_t)&english;
    globals[VARIABLE_DIVISION_DIGITS] = 4;
    for (size_t i = 0; i < SERVER_VARIABLES; i++) {
        server.variables[i] = &globals[i];
    }
}

// ---- threads
static const void *engine_of_type(THD *thread, int type) {
    (void)thread, (void)type;
    return globals;
}

static char *engine_data(const THD *thread, const void *engine) {
    (void)engine;
    return (char *)thread;
}

static bool lacks_routine_access(THD *thread, unsigned long access, const char *database, const char *name, bool is_procedure, bool quiet) {
    CHECK(access == (ACCESS_EXECUTE | ACCESS_ALTER_ROUTINE) && *database && *name && is_procedure && quiet);
    return thread->lacks_routine_access;
}

static void warn(THD *thread, int severity, unsigned error, const char *message) {
    CHECK(severity == SEVERITY_WARNING && error && *message);
    thread->warnings++;
}

static void thread_init(THD *thread) {
    memset(thread, 0, sizeof *thread);
    memcpy(thread->variables, globals, sizeof globals);
    thread->observed.thread_id = ++last_thread_id;
    thread->observed.flags = OBSERVED_WHOLE;
    thread->innodb_transaction = thread;
    thread->transaction.functions = thread->statement.functions = &cache_functions[2];
    thread->caches = (struct observed_caches){.transaction = (char *)&thread->transaction, .statement = (char *)&thread->statement};
}

void client_begin(THD *client, struct bytes events) {
    thread_init(client);
    client->transaction.rest = events;
    client->command = command_in(events);
    current = client;
}

void client_resume(THD *client) { current = client; }

void client_commit(THD *client) {
    CHECK(client->outcome.has_gtid && !client->outcome.rolls_back && client->outcome.source == HISTORY_SOURCE && !client->error);
    CHECK(client->outcome.number < SEQNOS_MAX && atomic_exchange(&executed[client->outcome.number], client->observed.thread_id) == 0);
}

static THD *current_thread(void) { return current; }

static int isolation(const THD *thread) {
    (void)thread;
    return ISOLATION_REPEATABLE_READ;
}

static int is_killed(const THD *thread) {
    ((THD *)thread)->asked_if_killed++;
    return thread->is_killed;
}

static void __attribute__((format(printf, 2, 4))) raise_error(unsigned error, const char *format, int flags, ...) {
    va_list arguments;
    va_start(arguments, flags);
    if (!current->error) {
        current->error = error;
        vsnprintf(current->message, sizeof current->message, format, arguments);
    }
    va_end(arguments);
}

static int set_outcome(struct transaction_outcome outcome) {
    CHECK(outcome.thread_id == current->observed.thread_id);
    current->outcome = outcome;
    return 0;
}

static uint64_t *resolve(THD *thread, int offset) { return &thread->values[offset]; }

// The only flag is wsrep_on.
static bool *resolve_flag(THD *thread, int offset) {
    (void)thread, (void)offset;
    static bool is_on = true;
    return &is_on;
}

static void shut_down(void) { shutdowns++; }

// ---- sessions
static void *open_session(void (*failed)(void *, unsigned, const char *), void *context) {
    (void)failed, (void)context;
    THD *session = malloc(sizeof *session);
    thread_init(session);
    return session;
}

static int close_session(void *session) {
    free(session);
    return 0;
}

static int init_thread(const void *plugin) { return plugin != server.plugin; }
static void deinit_thread(void) {}
static int is_available(void) { return 1; }
static THD *thread_of(void *session) { return session; }
static uint32_t id_of(void *session) { return thread_of(session)->observed.thread_id; }

static char security_context(THD *thread, void **context) {
    *context = thread;
    return 0;
}

static char security_option(void *context, const char *name, void *value) {
    (void)context;
    *(struct server_text *)value = strcmp(name, "priv_user") == 0 ? (struct server_text){"o'hara", 6} : (struct server_text){"%", 1};
    return 0;
}

static void skip_grants(void *context, const char *user, const char *host) {
    snprintf(thread_of(context)->message, sizeof thread_of(context)->message, "%s@%s", user, host);
}

// "format", "text", "map TABLE", "rows" or, where they end a statement, "rows.".
static void name_event(struct bytes event, struct text *words) {
    struct table_map map;
    if (binlog_type(event) == BINLOG_TABLE_MAP) {
        text_format(words, " map %s", binlog_read_table_map(event, &map) ? map.name : "?");
    } else if (binlog_is_rows(event)) {
        text_format(words, event.at[ROWS_FLAGS_OFFSET] & ROWS_END_STATEMENT ? " rows." : " rows");
    } else if (binlog_type(event) == BINLOG_ROWS_QUERY) {
        text_format(words, " text");
    } else {
        CHECK(binlog_type(event) == BINLOG_FORMAT);
        text_format(words, " format");
    }
}

static void read_binlog(const char *base64, const char *end, struct text *words) {
    static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
    CHECK(*end == '\'' && (end - base64) % 4 == 0);
    uint8_t *bytes = malloc((size_t)(end - base64));
    struct bytes rest = {bytes, 0};
    for (uint32_t bits = 0, count = 0; base64 < end && *base64 != '='; base64++) {
        bits = bits << 6 | (uint32_t)((const char *)memchr(digits, *base64, sizeof digits) - digits);
        count += 6;
        if (count >= 8) {
            count -= 8;
            bytes[rest.length++] = (uint8_t)(bits >> count);
        }
    }
    text_format(words, "BINLOG");
    bool has_maps = false;
    for (struct bytes event; binlog_next(&rest, &event);) {
        name_event(event, words);
        CHECK(has_maps || !binlog_is_rows(event)); // a real server crashes
        has_maps = binlog_type(event) == BINLOG_TABLE_MAP || (binlog_is_rows(event) && !(event.at[ROWS_FLAGS_OFFSET] & ROWS_END_STATEMENT));
    }
    CHECK(rest.length == 0 && !has_maps); // it keeps the tables open
    free(bytes);
}

static void add_executed(struct text *set) {
    text_format(set, "%s", executed_others);
    const char *begins = *executed_others ? ",\n" HISTORY : HISTORY;
    for (int first = 1, last; first < SEQNOS_MAX; first = last + 1) {
        for (last = first; executed[first] && last + 1 < SEQNOS_MAX && executed[last + 1];) {
            last++;
        }
        if (executed[first]) {
            text_format(set, last > first ? "%s:%d-%d" : "%s:%d", begins, first, last);
            begins = "";
        }
    }
}

// Its error; or its rows are added.
static unsigned follow_script(const char *statement, struct text *rows) {
    pthread_mutex_lock(&lock);
    text_format(&transcript, "%s; ", statement);
    while (hold && fnmatch(hold, statement, 0) == 0) {
        held++;
        pthread_cond_wait(&changed, &lock);
        held--;
    }
    size_t number = script_length;
    while (number > 0 && fnmatch(script[number - 1].pattern, statement, 0) != 0) {
        number--;
    }
    struct line *line = number ? &script[number - 1] : &(struct line){.rows = ""};
    const unsigned error = line->error;
    if (error) {
        memmove(line, line + 1, (script_length-- - number) * sizeof *line);
    } else if (strcmp(statement, "SELECT @@global.gtid_executed") == 0) {
        add_executed(rows);
    } else {
        text_format(rows, "%s", line->rows);
    }
    pthread_mutex_unlock(&lock);
    return error;
}

static void keep_gtids(THD *session, const char *statement) {
    static const char takes[] = "SET gtid_next = '" HISTORY ":";
    if (strncmp(statement, takes, sizeof takes - 1) == 0) {
        session->gtid = (struct observed_gtid){GTID_ASSIGNED, HISTORY_SOURCE, strtoll(statement + sizeof takes - 1, NULL, 10)};
    } else if (session->gtid.kind && (strcmp(statement, "COMMIT") == 0 || strncmp(statement, "alter ", 6) == 0)) {
        current = sql_is_own_thread() ? session : current;
        CHECK(session->gtid.number < SEQNOS_MAX && (!sql_is_own_thread() || commits_before(&session->observed) == 0));
        atomic_compare_exchange_strong(&executed[session->gtid.number], &(uint32_t){0}, session->observed.thread_id);
        session->gtid.kind = GTID_AUTOMATIC;
    }
}

static int run(void *session, int command, const struct command_query *query, const CHARSET *charset,
               const struct command_callbacks *callbacks, int results, void *context) {
    CHECK(command == COMMAND_QUERY && results == RESULTS_AS_TEXT);
    // SHOW PROCESSLIST may still read the frame of this thread's former statement.
    static _Thread_local uintptr_t former_frame;
    CHECK(!former_frame || former_frame == (uintptr_t)__builtin_frame_address(0));
    former_frame = (uintptr_t)__builtin_frame_address(0);
    struct text statement = {0};
    if (query->length > 8 && memcmp(query->text, "BINLOG '", 8) == 0) {
        read_binlog(query->text + 8, query->text + query->length - 1, &statement);
    } else {
        text_add(&statement, query->text, query->length);
    }
    struct text rows = {0};
    const unsigned error = follow_script(statement.at, &rows);
    if (error) {
        thread_of(session)->is_killed = error == ER_SESSION_WAS_KILLED;
        callbacks->error(context, error, "as the script says", "HY000");
    } else {
        keep_gtids(session, statement.at);
    }
    for (const char *at = rows.at; at && *at; callbacks->end_row(context)) {
        callbacks->begin_row(context);
        for (char behind = '|'; behind == '|'; at += behind != 0) {
            const size_t length = strcspn(at, "|;");
            callbacks->text(context, at, length, charset);
            at += length;
            behind = *at;
        }
    }
    text_free(&rows);
    text_free(&statement);
    return 0;
}

static void add_line(const char *pattern, const char *rows, unsigned error) {
    pthread_mutex_lock(&lock);
    CHECK(script_length < SCRIPT_MAX);
    struct line *line = &script[script_length++];
    *line = (struct line){.rows = rows, .error = error};
    snprintf(line->pattern, sizeof line->pattern, "%s", pattern);
    pthread_mutex_unlock(&lock);
}

void script_rows(const char *pattern, const char *rows) { add_line(pattern, rows, 0); }

void script_error(const char *pattern, unsigned error) { add_line(pattern, "", error); }

void script_hold(const char *pattern) {
    pthread_mutex_lock(&lock);
    hold = pattern;
    pthread_cond_broadcast(&changed);
    pthread_mutex_unlock(&lock);
}

int statements_held(void) { return held; }

bool ran(const char *pattern) {
    pthread_mutex_lock(&lock);
    text_add(&transcript, "", 0);
    const bool fits = !pattern || fnmatch(pattern, transcript.at, 0) == 0;
    if (!fits) {
        fprintf(stderr, "The server ran: %s\n", transcript.at);
    }
    text_clear(&transcript);
    pthread_mutex_unlock(&lock);
    return fits;
}

void executed_reset(const char *others) {
    executed_others = others;
    for (size_t i = 0; i < SEQNOS_MAX; i++) {
        executed[i] = 0;
    }
}

void executed_add(int64_t first, int64_t last) {
    for (int64_t seqno = first; seqno <= last; seqno++) {
        executed[seqno] = UINT32_MAX;
    }
}

uint32_t executed_by(int64_t seqno) { return executed[seqno]; }

static void *new_instrumented(unsigned instrument, unsigned number, const void *identity, unsigned long long session_id) {
    (void)instrument, (void)number, (void)session_id;
    return (void *)identity;
}

static void set_instrumented(void *instrumented) { CHECK(instrumented); }

static int is_replica_thread(const THD *thread) {
    (void)thread;
    return false;
}

static bool has_transaction(THD *thread) { return thread->transaction.functions != NULL; }
static void **innodb_transaction(THD *thread) { return &thread->innodb_transaction; }
static void release_read_locks(void *transaction, bool only_gaps) { thread_of(transaction)->has_released_read_locks = !only_gaps; }
static int open_caches(THD *thread) { return thread->transaction.functions == NULL; }

static bool set_database(THD *thread, const struct server_text *name) {
    struct text statement = {0};
    struct text rows = {0};
    text_format(&statement, "database is %s", name->at ? name->at : "none");
    follow_script(statement.at, &rows);
    text_free(&statement);
    text_free(&rows);
    return thread->is_killed;
}

void fake_server_start(void) {
    static error_handler *_Atomic handler;
    static const unsigned instrument = 1;
    static const unsigned port = 3306;
    static const struct outcome_service outcome = {set_outcome};
    static const struct session_service session = {init_thread, deinit_thread, open_session, NULL, close_session, is_available};
    static const struct session_info_service session_info = {thread_of, id_of};
    static const struct security_service security = {.get = security_context, .get_option = security_option};
    static const struct command_service command = {run};
    server = (struct server){.version_text = "8.0.33", .folds_names = &folds_names, .port = &port, .outcome = &outcome, .session = &session,
                             .session_info = &session_info, .security = &security, .command = &command, .shut_down = shut_down,
                             .raise = raise_error, .skip_grants = skip_grants, .current_thread = current_thread, .is_killed = is_killed,
                             .isolation = isolation,
                             .cache_length = cache_length, .cache_begin = cache_begin, .cache_next = cache_next, .charset = charset_of,
                             .to_lower = to_lower, .convert = convert, .connection_instrument = &instrument,
                             .new_instrumented = new_instrumented, .set_instrumented = set_instrumented, .end_instrumented = deinit_thread,
                             .command_names = command_names, .command_of = command_of, .session_place = session_place,
                             .global_place = global_place, .engine_of_type = engine_of_type, .engine_data = engine_data, .warn = warn,
                             .lacks_routine_access = lacks_routine_access, .command_flags = command_flags, .query = query_of,
                             .client_charset = client_charset, .is_replica_thread = is_replica_thread, .uuid = SERVER_UUID,
                             .cache_functions = cache_functions, .has_transaction = has_transaction, .error_handler = &handler,
                             .innodb_transaction = innodb_transaction, .release_read_locks = release_read_locks, .open_caches = open_caches,
                             .set_database = set_database};
    for (size_t i = 0; i < COUNT(COMMANDS); i++) {
        command_names[i] = (struct server_text){COMMANDS[i][0], i + 1 < COUNT(COMMANDS) ? strlen(COMMANDS[i][0]) : 0};
    }
    kinds_learn();
    set_globals();
    settings.strict_mode = STRICT_ENFORCING;
    server.series = server_series(server.version_text, &server.version);
    CHECK(server.series->gtid == offsetof(THD, gtid) && server.series->caches == offsetof(THD, caches));
    int offset = 0;
    for (void **variable = settings_variables; *variable; variable++) {
        const struct variable_head *head = *variable;
        if (head->flags & VARIABLE_OF_SESSION && (head->flags & 0xFF) == VARIABLE_BOOL) {
            ((struct session_flag *)*variable)->resolve = resolve_flag;
        } else if (head->flags & VARIABLE_OF_SESSION) {
            ((struct session_variable *)*variable)->offset = offset++;
            ((struct session_variable *)*variable)->resolve = resolve;
        } else if ((head->flags & 0xFF) == VARIABLE_TEXT) {
            *((struct text_variable *)*variable)->value = (char *)((struct text_variable *)*variable)->fallback;
        }
    }
    CHECK((size_t)offset <= COUNT(current->values));
    script_rows("SELECT IF(@@innodb_flush_log_at_trx_commit*", "1");
}

void cluster_start(struct fake *sidecar) {
    fake_start(sidecar);
    snprintf(sidecar->options, sizeof sidecar->options, "carillon.sidecar=unix:%s", sidecar->path);
    settings.provider_options = sidecar->options;
    settings.cluster_address = "gcomm://";
    settings.node_address = "127.0.0.1";
    settings.appliers = 2;
    settings.is_on = true;
    script_rows("SELECT [@(]*", "1"); // requirements
    script_rows("SELECT NOT *", "1");
    script_rows("SELECT EXISTS *", "1");
    script_rows("SELECT @@datadir", sidecar->dir);
    CHECK(keeper_start());
    AWAIT(shutdowns > 0 || (node_provider() && node_is_ready() && executed_by(101)));
    CHECK(shutdowns == 0);
}

void directory_empty(const char *directory) {
    static const char *const names[] = {"carillon.state", "carillon.outcomes", "grastate.dat"};
    for (size_t i = 0; i < COUNT(names); i++) {
        char path[2 * SCRATCH_LENGTH];
        snprintf(path, sizeof path, "%s/%s", directory, names[i]);
        unlink(path);
    }
}

void cluster_stop(struct fake *sidecar) {
    node_stop();
    keeper_join();
    catalog_forget();
    directory_empty(sidecar->dir);
    fake_stop(sidecar);
    CHECK(shutdowns == 0);
}
