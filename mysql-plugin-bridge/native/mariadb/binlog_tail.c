// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "binlog_tail.h"

#include "base/frames.h"
#include "base/provider.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

enum { FIRST_EVENT = 4, HEAD_BYTES = GTID_FLAGS_OFFSET + 1, TRANSACTIONS_MAX = 1 << 20, NEAR_POSITION = 16 };
// A damaged length looks like the end of the file. So nothing is cut off where more is unreadable than a batch can have.
enum { UNREADABLE_BYTES_MAX = 2 << 20 };

struct search {
    const struct provider *p;
    int64_t position;
    struct binlog_tail *tail;
    struct text found;
    bool has_crashed; // one of the files so far was not closed by a shutdown
    bool is_complete; // older files have nothing after the position
    size_t of_later_files; // bytes of `found`
    int64_t last_in_data;  // the latest XID up to the position in the file at hand, or 0
    size_t without_xid;    // transactions of InnoDB after that XID that have a statement, which may be their COMMIT, and no XID
    bool has_unknown;      // a file has ended with such transactions
};

struct log_file {
    FILE *stream;
    off_t size;
    off_t at;                 // the end of the last whole event
    uint8_t head[HEAD_BYTES]; // the beginning of that event
};

static bool next_event(struct log_file *file) {
    memset(file->head, 0, sizeof file->head);
    if (fread(file->head, EVENT_HEADER, 1, file->stream) != 1) {
        return false;
    }
    const uint32_t length = get_u32(file->head + EVENT_LENGTH_OFFSET);
    if (length < EVENT_HEADER || length > file->size - file->at) {
        return false;
    }
    for (size_t done = EVENT_HEADER, piece; done < length; done += piece) {
        uint8_t skipped[BUFSIZ];
        const size_t room = done < HEAD_BYTES ? HEAD_BYTES - done : sizeof skipped;
        piece = length - done < room ? length - done : room;
        if (fread(done < HEAD_BYTES ? file->head + done : skipped, piece, 1, file->stream) != 1) {
            return false;
        }
    }
    file->at += length;
    return true;
}

static bool ends_with_stop(const struct log_file *file, uint32_t length) {
    uint8_t head[EVENT_HEADER];
    return pread(fileno(file->stream), head, sizeof head, file->size - length) == sizeof head && head[EVENT_TYPE_OFFSET] == BINLOG_STOP &&
           get_u32(head + EVENT_LENGTH_OFFSET) == length && get_u32(head + EVENT_END_OFFSET) == (uint32_t)file->size;
}

// Seqnos ascend, and the XIDs of transactions with wsrep_on=OFF are scattered among them.
static void note_transaction(struct search *search, const struct tail_transaction *transaction) {
    if (!search->has_crashed || transaction->seqno <= search->position) {
        if (search->last_in_data && transaction->seqno > search->last_in_data && search->position - transaction->seqno < NEAR_POSITION) {
            search->found.length = search->of_later_files;
        }
        search->last_in_data = transaction->seqno;
        search->without_xid = 0;
        search->is_complete |= search->found.length == search->of_later_files;
    } else if (search->found.length < TRANSACTIONS_MAX * sizeof *transaction) {
        text_add(&search->found, transaction, sizeof *transaction);
    } else {
        search->tail->doubt = "it has more than a million transactions that the data lacks";
    }
}

// Returns where a transaction begins that lacks its end, or else where the whole events end.
static off_t read_transactions(struct search *search, struct log_file *file) {
    struct tail_transaction transaction = {0};
    bool is_transactional = false;
    bool has_statement = false;
    off_t complete = file->at;
    while (next_event(file)) {
        const struct bytes event = {file->head, HEAD_BYTES};
        if (binlog_type(event) == BINLOG_MARIADB_GTID) {
            const struct mariadb_gtid gtid = {get_u32(event.at + GTID_DOMAIN_OFFSET), get_u32(event.at + EVENT_SERVER_ID_OFFSET),
                                              get_u64(event.at + GTID_NUMBER_OFFSET)};
            transaction = (struct tail_transaction){.gtid = gtid};
            is_transactional = event.at[GTID_FLAGS_OFFSET] & GTID_IS_TRANSACTIONAL;
            has_statement = false;
        } else if (binlog_type(event) == BINLOG_TABLE_MAP) {
            transaction.seconds = transaction.seconds ? transaction.seconds : get_u32(event.at);
        } else if (binlog_type(event) != BINLOG_ANNOTATION && !binlog_is_rows_v1(event)) {
            complete = file->at;
        }
        if (binlog_type(event) == BINLOG_QUERY && is_transactional && !has_statement) {
            has_statement = true;
            search->without_xid++;
        } else if (binlog_type(event) == BINLOG_XID) {
            search->without_xid -= has_statement;
            transaction.seqno = (int64_t)get_u64(event.at + EVENT_HEADER);
            note_transaction(search, &transaction);
        }
        search->tail->is_encrypted = binlog_type(event) == BINLOG_START_ENCRYPTION;
        if (search->tail->is_encrypted || (search->is_complete && !search->has_crashed)) {
            return file->size;
        }
    }
    return complete;
}

static void read_file(struct search *search, const char *path) {
    struct log_file file = {.stream = fopen(path, "re"), .at = FIRST_EVENT};
    struct stat status;
    if (!file.stream || fstat(fileno(file.stream), &status) != 0 || fseeko(file.stream, FIRST_EVENT, SEEK_SET) != 0) {
        search->is_complete = true;
        search->tail->doubt = errno == ENOENT ? NULL : "one of its files cannot be opened";
    } else {
        search->of_later_files = search->found.length;
        search->last_in_data = 0;
        search->without_xid = 0;
        file.size = status.st_size;
        search->has_crashed |= !ends_with_stop(&file, EVENT_HEADER) && !ends_with_stop(&file, EVENT_HEADER + EVENT_CHECKSUM_BYTES);
        const off_t complete = read_transactions(search, &file);
        search->has_unknown |= search->has_crashed && search->without_xid > 0;
        const bool may_cut = !ferror(file.stream) && complete > FIRST_EVENT && file.size - file.at <= UNREADABLE_BYTES_MAX;
        if (complete < file.size && may_cut && truncate(path, complete) == 0) {
            provider_log(search->p, WSREP_LOG_INFO, "Removed %lld bytes of an unfinished transaction from the end of %s",
                         (long long)(file.size - complete), path);
        } else if (complete < file.size) {
            search->tail->doubt = "one of its files is damaged";
        }
    }
    if (file.stream) {
        fclose(file.stream);
    }
}

// Each name gets a zero before it.
static bool read_names(const char *index, struct text *names) {
    FILE *file = index ? fopen(index, "re") : NULL;
    if (!file) {
        return false;
    }
    for (char line[PATH_MAX]; fgets(line, sizeof line, file);) {
        text_add(names, "", 1);
        text_add(names, line, strcspn(line, "\n"));
    }
    const bool is_read = !ferror(file) && !names->failed;
    fclose(file);
    return is_read;
}

static const char *take_last_name(struct text *names) {
    const char *before = names->length ? memrchr(names->at, 0, names->length) : NULL;
    names->length = before ? (size_t)(before - names->at) : 0;
    return before ? before + 1 : NULL;
}

static int compare_seqnos(const void *one, const void *other) {
    const int64_t first = ((const struct tail_transaction *)one)->seqno;
    const int64_t second = ((const struct tail_transaction *)other)->seqno;
    return (first > second) - (first < second);
}

void binlog_tail_read(const struct provider *p, const char *index, int64_t position, struct binlog_tail *tail) {
    struct search search = {.p = p, .position = position, .tail = tail};
    struct text names = {0};
    tail->doubt = read_names(index, &names) ? NULL : "its index cannot be read";
    take_last_name(&names);
    for (const char *name; !search.is_complete && !tail->doubt && !tail->is_encrypted && (name = take_last_name(&names));) {
        read_file(&search, name);
    }
    text_free(&names);
    if (search.found.failed) {
        tail->doubt = "there is no memory to read it";
    } else if (search.has_unknown) {
        tail->doubt = "one of its last transactions has no XID";
    }
    tail->transactions = (void *)search.found.at;
    tail->count = search.found.length / sizeof *tail->transactions;
    if (tail->count > 1) {
        qsort(tail->transactions, tail->count, sizeof *tail->transactions, compare_seqnos);
    }
}

const struct tail_transaction *binlog_tail_up_to(const struct binlog_tail *tail, int64_t seqno) {
    size_t low = 0;
    for (size_t high = tail->count; low < high;) {
        const size_t middle = low + (high - low) / 2;
        if (tail->transactions[middle].seqno <= seqno) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low ? &tail->transactions[low - 1] : NULL;
}

void binlog_tail_free(struct binlog_tail *tail) {
    free(tail->transactions);
    *tail = (struct binlog_tail){0};
}
