// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// From a write set to statements, and from the server's GTIDs to its position.
#include "samples.h"

#include "mysql/apply/annotation.h"
#include "mysql/apply/replay.h"
#include "mysql/apply/statement_text.h"
#include "mysql/node/position.h"
#include "mysql/node/voucher.h"
#include "mysql/replica/source_gtid.h"
#include "mysql/server/error_hook.h"
#include "mysql/server/settings.h"

#define TAKES "SET gtid_next = '" HISTORY ":9'; "
#define AUTOMATIC "SET gtid_next = AUTOMATIC; "
#define RESET "SET NAMES utf8mb4*; "
#define NO_DATABASE "database is none; "
#define FORMAT "SET binlog_format = ROW*; BINLOG format; "
#define UNDO "ROLLBACK; " AUTOMATIC "SET sql_log_bin = 1; " RESET NO_DATABASE
#define FORGET "SET time_zone = DEFAULT, sql_mode = 0*; "

static char directory[SCRATCH_LENGTH];
static struct sql sql;
static struct replayer replayer;
static struct text events;

// As at a start. -1: it is unknown; -2: the server shuts down.
static int64_t position(void) {
    wsrep_gtid_t found;
    if (!position_find(&sql, directory, &found)) {
        return -2;
    }
    CHECK(found.seqno < 0 || found.uuid.data[15] == 0xAB);
    return found.seqno;
}

static void enter(void) {
    wsrep_uuid_t history;
    CHECK(uuid_from_text(HISTORY, &history) && position_enter(&sql, &history));
}

static FILE *open_file(const char *name, const char *mode) {
    char path[2 * SCRATCH_LENGTH];
    snprintf(path, sizeof path, "%s/%s", directory, name);
    return fopen(path, mode);
}

static bool has_grastate(void) {
    FILE *file = open_file("grastate.dat", "r");
    return file && fclose(file) == 0;
}

static void vouchers(void) {
    const struct voucher written = {HISTORY, UINT64_MAX, "boot", HISTORY, 1700000000000, false, 0};
    CHECK(!*voucher_read(directory).history && voucher_write(directory, &written) && !voucher_write("/dev/null/none", &written));
    const struct voucher read = voucher_read(directory);
    CHECK(!strcmp(read.history, HISTORY) && read.others == UINT64_MAX && !strcmp(read.boot, "boot") && !strcmp(read.cloned, HISTORY));
    CHECK(read.cloned_at == written.cloned_at && !read.follows);
    CHECK(voucher_write(directory, &(struct voucher){.history = HISTORY, .follows = true, .own = 7}));
    CHECK(voucher_read(directory).follows && voucher_read(directory).own == 7);
    FILE *cut = open_file("carillon.state", "w");
    CHECK(cut && fputs("version: 1\nhistory: " HISTORY "\nothers: 00", cut) > 0 && fclose(cut) == 0);
    CHECK(!*voucher_read(directory).history);
}

// What a node has gained since it last wrote carillon.state is a source's, unless it has the server's own uuid.
static void positions_with_a_source(void) {
    executed_reset("f:1-3");
    executed_add(1, 5);
    enter();
    CHECK(position_source_begins() && voucher_read(directory).follows);
    position_source_ends();
    executed_reset("f:1-9");
    executed_add(1, 5);
    CHECK(position() == 5);
    executed_reset("f:1-9," SERVER_UUID ":1");
    executed_add(1, 5);
    CHECK(position() == -1);
    executed_reset("f:1-9");
    executed_add(1, 5);
    CHECK(position_stands_alone(directory) && !voucher_read(directory).follows && position() == -1);
}

static void source_gtids(void) {
    static const char *const gtids[] = {HISTORY ":7", HISTORY ":a_tag:9223372036854775807", HISTORY ":1'; DO '", "AUTOMATIC"};
    for (size_t i = 0; i < sizeof gtids / sizeof *gtids; i++) {
        struct text event = {0};
        source_gtid_add_event(gtids[i], &event);
        struct bytes rest = {(const uint8_t *)event.at, event.length};
        CHECK(!binlog_is_remark(rest)); // older appliers must fail on it
        char gtid[GTID_BYTES];
        const bool is_taken = source_gtid_take_event(&rest, gtid);
        CHECK(i < 2 ? is_taken && rest.length == 0 && strcmp(gtid, gtids[i]) == 0 : !is_taken && rest.length == event.length);
        text_free(&event);
    }
}

static void copied_positions(void) {
    static const char grastate[] = "# GALERA saved state\nversion: 2.1\nuuid:    " HISTORY "\nseqno:   5\n";
    for (int end = 4; end <= 5; end++) {
        char path[2 * SCRATCH_LENGTH];
        snprintf(path, sizeof path, "%s/carillon.state", directory);
        unlink(path);
        FILE *file = open_file("grastate.dat", "w");
        CHECK(file && fputs(grastate, file) > 0 && fclose(file) == 0);
        executed_reset("");
        executed_add(1, end);
        CHECK(position() == (end == 5 ? 5 : -1));
    }
}

static void positions(void) {
    executed_reset("f:1-3");
    executed_add(1, 5);
    CHECK(position() == -1); // GTIDs alone do not say that the data was a node's
    script_rows("SELECT IF(@@innodb_flush_log_at_trx_commit*", "2");
    enter();
    executed_add(7, 8);
    CHECK(position() == 5);
    executed_add(6, 6);
    CHECK(position() == 8); // a killed server has lost nothing

    struct voucher voucher = voucher_read(directory);
    CHECK(*voucher.boot && voucher_write_grastate(directory, HISTORY));
    snprintf(voucher.boot, sizeof voucher.boot, "an-earlier-one");
    CHECK(voucher_write(directory, &voucher) && position() == -1 && !has_grastate());
    position_closed();
    CHECK(!*voucher_read(directory).boot && position() == 8);

    executed_reset("f:1-4"); // somebody wrote while it was no node
    executed_add(1, 8);
    CHECK(position() == -1);
    script_rows("SELECT IF(@@innodb_flush_log_at_trx_commit*", "0");
    CHECK(ran(NULL) && position() == -1 && ran("*SET GLOBAL innodb_flush_log_at_trx_commit = 2;*"));
    script_rows("SELECT IF(@@innodb_flush_log_at_trx_commit*", "1");
}

static void snapshots(void) {
    wsrep_uuid_t history;
    CHECK(uuid_from_text(HISTORY, &history) && position_clones(&history) && *voucher_read(directory).cloned);
    CHECK(position_clone_refused() && !*voucher_read(directory).cloned);
    CHECK(position_clones(&history) && position() == -1);
    CHECK(position_clones(&history) && position_clone_refused() && *voucher_read(directory).cloned); // the first one has touched it
    settings.new_cluster = true;
    CHECK(shutdowns == 0 && position() == -2 && shutdowns == 1); // half of a snapshot begins no cluster
    settings.new_cluster = false;
    script_rows("*clone_status*", "1");
    script_rows("*FROM mysql.user*", "DROP USER `carillon.sst.1`");
    CHECK(ran(NULL) && position() == 8 && ran("*SET sql_log_bin = 0; DROP USER `carillon.sst.1`; SET sql_log_bin = 1;*"));
    CHECK(has_grastate() && !*voucher_read(directory).cloned && !*voucher_read(directory).boot && position() == 8);
}

// Takes `events`.
static bool replays(void) {
    ran(NULL);
    const bool ok = replay(&replayer, &sql, bytes_of(&events), 9);
    text_clear(&events);
    if (!ok) {
        const unsigned error = sql.error;
        replay_undo(&replayer, &sql);
        sql.error = error;
    }
    return ok;
}

static void rows(void) {
    CHECK(replays() && ran(FORMAT "SET timestamp = DEFAULT; " TAKES "BEGIN; COMMIT; "));
    add_change(&events, "+t 1|a");
    add_map(&events, "parent");
    add_map(&events, "child");
    add_rows(&events, "parent", BINLOG_INSERT, "1|1", NULL, false);
    add_rows(&events, "child", BINLOG_INSERT, "1|1", NULL, false);
    CHECK(replays() && ran(TAKES "BEGIN; BINLOG map t rows. map parent map child rows rows.; COMMIT; ") && !replayer.has_defined);
}

static void rows_of_mariadb(void) {
    static const uint8_t row[] = {1, 0, 0, 0, 0, 0, 0x81, 0x80, 2, 3, 0, 7, 0, 0, 0, 1, 'a'};
    add_change(&events, "SAVEPOINT `a`");
    binlog_add_header(&events, BINLOG_ANNOTATION, 0);
    add_map(&events, "t");
    const size_t begins = events.length;
    binlog_add_header(&events, BINLOG_INSERT_V1, sizeof row);
    text_add(&events, row, sizeof row);
    struct text converted = {0};
    struct text expected = {0};
    CHECK(binlog_add_rows(&converted, (struct bytes){(const uint8_t *)events.at + begins, events.length - begins}));
    add_rows(&expected, "t", BINLOG_INSERT, "7|a", NULL, true);
    CHECK(converted.length == expected.length && memcmp(converted.at, expected.at, expected.length) == 0);
    text_free(&converted);
    text_free(&expected);
    add_change(&events, "SAVEPOINT `b`");
    CHECK(replays() && ran(TAKES "BEGIN; BINLOG map t rows.; COMMIT; ") && !replayer.has_defined);
}

// The fake server fails where a piece lacks its maps, or ends no statement.
static void pieces(void) {
    add_map(&events, "parent");
    add_map(&events, "child");
    for (int i = 0; i < 3; i++) {
        static const char values[600 << 10];
        binlog_add_header(&events, BINLOG_INSERT, sizeof values);
        text_add(&events, values, sizeof values);
    }
    add_rows(&events, "child", BINLOG_INSERT, "1|1", NULL, true);
    add_change(&events, "+t 1|a");
    CHECK(replays());
    CHECK(ran(TAKES "BEGIN; BINLOG map parent map child rows rows.; BINLOG map parent map child rows rows. map t rows.; COMMIT; "));
}

static void failures(void) {
    add_rows(&events, "t", BINLOG_INSERT, "1|a", NULL, true);
    CHECK(!replays() && ran(TAKES "BEGIN; " UNDO));
    add_change(&events, "+t 1|a");
    add_change(&events, "+t 2|a");
    events.length--;
    CHECK(!replays() && ran(TAKES "BEGIN; " UNDO));
    add_change(&events, "+t 1|a");
    add_change(&events, "DROP TABLE t");
    CHECK(!replays() && ran(TAKES "BEGIN; " UNDO));
    add_change(&events, "+t 1|a");
    script_error("BINLOG*", ER_SESSION_WAS_KILLED);
    CHECK(!replays() && sql.error == ER_SESSION_WAS_KILLED && !sql.session);
    add_change(&events, "+heap 1|1");
    CHECK(replays() && ran(RESET FORMAT TAKES "BEGIN; BINLOG map heap rows.; COMMIT; "));
}

static unsigned handled_error;
static int rollbacks;

static void handle_error(unsigned error, const char *message, int flags) {
    (void)message, (void)flags;
    handled_error = error;
}

static unsigned long id_of_client(const THD *thread) { return thread->observed.thread_id; }

static void roll_back_all(THD *thread, int all) {
    (void)thread;
    rollbacks += all;
}

static unsigned error_for(unsigned error) {
    (*server.error_handler)(error, "", 0);
    return handled_error;
}

// The server reports a KILL QUERY that comes just before the commit as a failed observer. No client of a real server can aim at that.
static void aborted_clients(void) {
    static THD client;
    THD *before = server.current_thread();
    server.thread_id = id_of_client;
    server.roll_back_all = roll_back_all;
    *server.error_handler = handle_error;
    error_hook_install();
    client_begin(&client, (struct bytes){0});
    static const unsigned errors[] = {ER_QUERY_INTERRUPTED, ER_RUN_HOOK_ERROR};
    for (size_t i = 0; i < COUNT(errors); i++) {
        rollbacks = 0;
        CHECK(error_for(errors[i]) == errors[i] && rollbacks == 0);
        CHECK(error_hook_abort(&sql, client.observed.thread_id) && ran("*KILL QUERY*"));
        client_resume(&client);
        CHECK(error_for(ER_DUP_ENTRY) == ER_DUP_ENTRY && error_for(errors[i]) == ER_LOCK_DEADLOCK && rollbacks == 1);
        CHECK(error_for(errors[i]) == errors[i]);
    }
    error_hook_remove();
    client_resume(before);
}

static void definitions(void) {
    text_add(&events, sample(SAMPLE_ALTER).at, sample(SAMPLE_ALTER).length);
    CHECK(replays() && replayer.has_defined);
    CHECK(ran("*SHOW CREATE TABLE `d`.`t`; " // for the digest
              AUTOMATIC "USE `d`; SET timestamp = 1700000000.250000, sql_mode = 4, foreign_key_checks = 0, unique_checks = 1, "
              "auto_increment_increment = 3, auto_increment_offset = 2, lc_time_names = 4, time_zone = '+02:00', "
              "*sql_require_primary_key = 1; " TAKES "SET character_set_client = 8, collation_connection = 8; "
              "alter table \"t\" add made datetime(3) default now(3); " AUTOMATIC RESET));
    const struct bytes copy = sample(SAMPLE_CREATE_SELECT);
    text_add(&events, event_at(copy, 1).at, (size_t)(event_at(copy, 4).at - event_at(copy, 1).at));
    CHECK(replays() && ran("*" TAKES "*CREATE TABLE `copy` * START TRANSACTION; BINLOG map copy rows.; COMMIT; " AUTOMATIC RESET));
    add_change(&events, "CREATE DATABASE d");
    script_error("USE*", ER_BAD_DB_ERROR);
    CHECK(replays() && ran("*USE `d`; database is d; SET timestamp*; " TAKES "CREATE DATABASE d; " AUTOMATIC RESET NO_DATABASE "*"));
    add_change(&events, "ALTER EVENT e ENABLE");
    CHECK(replays() && ran("*" TAKES "ALTER EVENT e  DISABLE ON SLAVE ; *"));
    add_change(&events, "CREATE FUNCTION f");
    script_error("CREATE FUNCTION f", ER_LOCK_DEADLOCK);
    script_error("CREATE FUNCTION f", ER_BINLOG_UNSAFE_ROUTINE);
    CHECK(!replays() && sql.error == ER_LOCK_DEADLOCK && ran("*creators = ON; " TAKES "CREATE FUNCTION f; *creators = OFF; *"));
}

// Names and values, up to NULL.
static void annotate(const char *const *words) {
    struct text fields = {0};
    for (; *words; words += 2) {
        annotation_add(&fields, words[0], words[1]);
    }
    const size_t begins = events.length;
    annotation_add_event(&fields, &events);
    CHECK(binlog_is_remark((struct bytes){(const uint8_t *)events.at + begins, events.length - begins})); // for older appliers
    text_free(&fields);
}

static void annotations(void) {
    add_change(&events, "+t 1|a");
    add_map(&events, "parent");
    add_map(&events, "child");
    add_rows(&events, "parent", BINLOG_INSERT, "1|1", NULL, false);
    annotate((const char *[]){"time_zone", "';", "sql_mode", "64", "sql_log_bin", "0", NULL});
    add_rows(&events, "child", BINLOG_INSERT, "1|1", NULL, true);
    CHECK(replays() && ran(TAKES "BEGIN; BINLOG map t rows. map parent map child rows.; SET time_zone = _utf8mb4 X'273b', sql_mode = 64; "
                           "BINLOG map parent map child rows.; " FORGET "COMMIT; "));
    annotate((const char *[]){"routine_type", "PROCEDURE", "routine_database", "d", "routine", "p`", "creator", "o'hara", "creator_host",
                              "%", NULL});
    add_change(&events, "CREATE PROCEDURE p");
    CHECK(replays() && ran("*CREATE PROCEDURE p; " AUTOMATIC RESET FORGET "SET sql_log_bin = 0; "
                           "GRANT EXECUTE, ALTER ROUTINE ON PROCEDURE `d`.`p``` TO `o'hara`@`%`; SET sql_log_bin = 1; "));
    add_change(&events, "CREATE USER u");
    script_error("CREATE USER u", ER_NOT_VALID_PASSWORD);
    script_rows("*validate_password*ORDER BY*", "validate_password.policy|MEDIUM;validate_password.length|8");
    CHECK(replays() && ran("*SET GLOBAL validate_password.policy = 0, GLOBAL validate_password.length = 0; " TAKES "CREATE USER u; "
                           "SET GLOBAL validate_password.policy = MEDIUM, GLOBAL validate_password.length = 8; *"));
}

static void origins_globals(void) {
    const char *const compact[] = {"global.innodb_default_row_format", "compact", "global.innodb_file_per_table", "1",
                                   "global.read_only", "1", NULL};
    script_rows("SELECT @@global.innodb_default_row_format", "dynamic");
    script_rows("SELECT @@global.innodb_file_per_table", "1");
    annotate(compact);
    add_change(&events, "CREATE TABLE n (id INT)");
    // The script keeps its answer, as if somebody had set the variable meanwhile.
    CHECK(replays() && ran("*SELECT @@global.innodb_default_row_format; SET GLOBAL innodb_default_row_format = _utf8mb4 X'636f6d70616374'; "
                           "SELECT @@global.innodb_file_per_table; " AUTOMATIC "*CREATE TABLE n*; "
                           "SELECT @@global.innodb_default_row_format; "));
}

static void add_text(void) {
    struct text event = {0};
    binlog_add_header(&event, BINLOG_ROWS_QUERY, 2);
    text_add(&event, "\1x", 2);
    const size_t begins = events.length;
    statement_text_pack(bytes_of(&event), &events);
    CHECK(binlog_is_remark((struct bytes){(const uint8_t *)events.at + begins, events.length - begins})); // for older appliers
    text_free(&event);
}

static void statement_texts(void) {
    bool *logs_texts = server.variables[VARIABLE_LOGS_STATEMENT_TEXTS];
    for (int is_on = 1; is_on >= 0; is_on--) {
        *logs_texts = is_on;
        add_change(&events, "+t 1|a");
        add_text();
        add_change(&events, "+t 2|a");
        CHECK(replays() && ran(is_on ? TAKES "BEGIN; BINLOG map t rows.; BINLOG text map t rows.; COMMIT; "
                                     : TAKES "BEGIN; BINLOG map t rows. map t rows.; COMMIT; "));
    }
}

int main(void) {
    fake_server_start();
    scratch_directory(directory);
    vouchers();
    positions();
    snapshots();
    copied_positions();
    positions_with_a_source();
    source_gtids();
    enter();
    rows();
    rows_of_mariadb();
    pieces();
    failures();
    definitions();
    annotations();
    origins_globals();
    statement_texts();
    aborted_clients();
    replay_free(&replayer);
    sql_close(&sql);
    directory_empty(directory);
    CHECK(rmdir(directory) == 0);
    puts("applying: ok");
    return 0;
}
