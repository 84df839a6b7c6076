// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The transactions that a batch gives to the binary log, and what a start finds of them after a crash at any byte.
#include "base/frames.h"
#include "mariadb/binlog_tail.h"
#include "mock_server.h"
#include "write_set/log_image.h"
#include "write_set/row_shapes.h"
#include "wsrep/lifecycle.h"

#include <sys/stat.h>
#include <unistd.h>

enum { MEMBERS = 3, FIRST_SEQNO = 11, FIRST_NUMBER = 501, ALL_COLUMNS = 3, FILE_HEAD = 4 + EVENT_HEADER };

static struct bytes bytes_of(const struct text *text) { return (struct bytes){(const uint8_t *)text->at, text->length}; }

static struct text insert_into(char table, uint8_t id, uint8_t columns) {
    const uint8_t map[] = {id, 0, 0, 0, 0, 0, 1, 0, 1, 'd', 0, 1, (uint8_t)table, 0};
    const uint8_t rows[] = {id, 0, 0, 0, 0, 0, ROWS_END_STATEMENT, 0, 2, columns, 0, id};
    struct text events = {0};
    binlog_add_header(&events, BINLOG_TABLE_MAP, sizeof map);
    text_add(&events, map, sizeof map);
    binlog_add_header(&events, BINLOG_INSERT_V1, sizeof rows);
    text_add(&events, rows, sizeof rows);
    return events;
}

static struct text image_from(int64_t first_seqno) {
    struct text image = {0};
    struct text events = insert_into('a', 1, ALL_COLUMNS);
    for (int i = 0; i < MEMBERS; i++) {
        log_image_add(&image, bytes_of(&events), first_seqno + i);
    }
    log_image_number(&image, (struct mariadb_gtid){7, 1, FIRST_NUMBER}, FILE_HEAD);
    text_free(&events);
    return image;
}

// Returns the id that the table gets, or -1.
static int adopted_id(struct row_shapes *shapes, uint64_t era, char table, uint8_t columns) {
    struct text events = insert_into(table, 9, columns);
    const int id = row_shapes_adopt(shapes, era, (uint8_t *)events.at, events.length) ? events.at[EVENT_HEADER] : -1;
    text_free(&events);
    return id;
}

static void only_known_shapes_are_adopted(void) {
    static struct row_shapes shapes;
    struct text logged = insert_into('a', 5, ALL_COLUMNS);
    row_shapes_learn(&shapes, 1, bytes_of(&logged));
    CHECK(adopted_id(&shapes, 1, 'a', ALL_COLUMNS) == 5);
    CHECK(adopted_id(&shapes, 1, 'b', ALL_COLUMNS) == -1);
    CHECK(adopted_id(&shapes, 1, 'a', 1) == -1);
    CHECK(adopted_id(&shapes, 2, 'a', ALL_COLUMNS) == -1);
    text_free(&logged);
}

static bool is_in(const struct text *image, struct bytes file) {
    struct text events = {0};
    const bool is_there = log_image_read(file, FILE_HEAD, 0, &events) && log_image_matches(bytes_of(image), bytes_of(&events));
    text_free(&events);
    return is_there;
}

static void proof_notices_each_byte_that_matters(void) {
    enum { TABLE_IDS = 2 * 6, PADDING_OF_GTID = 6 };
    struct text image = image_from(FIRST_SEQNO);
    struct text file = image_from(FIRST_SEQNO);
    image.length = file.length = image.length / MEMBERS;
    CHECK(is_in(&image, bytes_of(&file)));
    int unnoticed = 0;
    for (size_t at = 0; at < file.length; at++) {
        CHECK(!is_in(&image, (struct bytes){(uint8_t *)file.at, at}));
        file.at[at] ^= 1;
        unnoticed += is_in(&image, bytes_of(&file));
        file.at[at] ^= 1;
    }
    CHECK(unnoticed == TABLE_IDS + PADDING_OF_GTID);
    text_free(&image);
    text_free(&file);
}

static void write_log(const char *name, const struct text *image, size_t length, bool has_stopped) {
    struct text log = {0};
    text_add(&log, "\376bin", 4);
    binlog_add_header(&log, BINLOG_FORMAT, 0);
    text_add(&log, image->at, length);
    if (has_stopped) {
        binlog_add_header(&log, BINLOG_STOP, 0);
        put_u32((uint8_t *)log.at + log.length - EVENT_HEADER + EVENT_END_OFFSET, (uint32_t)log.length);
    }
    FILE *file = fopen(name, "we");
    CHECK(file && fwrite(log.at, log.length, 1, file) == 1 && fclose(file) == 0);
    text_free(&log);
}

static size_t count_after(const struct provider *p, int64_t position) {
    struct binlog_tail tail = {0};
    binlog_tail_read(p, "index", position, &tail);
    CHECK(!tail.doubt && !binlog_tail_up_to(&tail, position));
    const size_t count = tail.count;
    CHECK(count == 0 || binlog_tail_up_to(&tail, INT64_MAX)->seqno == position + (int64_t)count);
    binlog_tail_free(&tail);
    return count;
}

static bool is_doubtful(const struct provider *p, int64_t position) {
    struct binlog_tail tail = {0};
    binlog_tail_read(p, "index", position, &tail);
    const bool has_doubt = tail.doubt != NULL;
    binlog_tail_free(&tail);
    return has_doubt;
}

// The server has rotated its log, has crashed, has recovered its position, and has started.
static void tail_is_found_after_a_crash_at_each_byte(const struct provider *p) {
    FILE *index = fopen("index", "we");
    CHECK(index && fputs("./purged\n./rotated\n./torn\n./recovery\n./open\n", index) > 0 && fclose(index) == 0);
    struct text earlier = image_from(FIRST_SEQNO - MEMBERS);
    struct text image = image_from(FIRST_SEQNO);
    write_log("rotated", &earlier, earlier.length, false);
    write_log("recovery", &image, 0, true);
    const size_t member_bytes = image.length / MEMBERS;
    for (size_t length = 0; length <= image.length; length++) {
        write_log("torn", &image, length, false);
        CHECK(count_after(p, FIRST_SEQNO - 1) == length / member_bytes);
        CHECK(count_after(p, FIRST_SEQNO - 1 - MEMBERS) == MEMBERS + length / member_bytes);
        struct stat torn;
        CHECK(stat("torn", &torn) == 0 && (size_t)torn.st_size == FILE_HEAD + length - length % member_bytes);
    }
    write_log("torn", &image, image.length, true);
    CHECK(count_after(p, FIRST_SEQNO - 1) == 0); // after a shutdown these XIDs are no seqnos
    image.at[2 * member_bytes - XID_EVENT_BYTES + EVENT_TYPE_OFFSET] = BINLOG_QUERY; // the second transaction ends with COMMIT
    write_log("torn", &image, image.length, false);
    CHECK(is_doubtful(p, FIRST_SEQNO) && !is_doubtful(p, FIRST_SEQNO + 2));
    CHECK(unlink("index") == 0 && unlink("rotated") == 0 && unlink("torn") == 0 && unlink("recovery") == 0);
    CHECK(is_doubtful(p, 0));
    text_free(&earlier);
    text_free(&image);
}

static void ignore_line(wsrep_log_level_t level, const char *text) { (void)level, (void)text; }

int main(void) {
    only_known_shapes_are_adopted();
    proof_notices_each_byte_that_matters();
    char home[SCRATCH_LENGTH];
    scratch_directory(home);
    struct provider *p = provider_create(&(struct wsrep_init_args){.data_dir = home, .options = "", .logger_cb = ignore_line});
    CHECK(p && chdir(home) == 0);
    tail_is_found_after_a_crash_at_each_byte(p);
    provider_destroy(p);
    CHECK(rmdir(home) == 0);
    puts("binary log: ok");
    return 0;
}
