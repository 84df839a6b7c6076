// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "ddl_record.h"

#include "base/frames.h"
#include "base/text.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#define NEW_FILE DDL_RECORD_FILE ".new"

enum { MAGIC = 0x4C444443, VERSION = 1 };

// Closes `fd`, and leaves errno as it is.
static bool close_after(int fd, bool result) {
    const int error = errno;
    if (fd >= 0) {
        close(fd);
    }
    errno = error;
    return result;
}

static int open_directory(const char *data_dir) { return open(data_dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC); }

static bool write_all(int fd, const char *bytes, size_t length) {
    for (ssize_t written = 0; length > 0; bytes += written, length -= (size_t)written) {
        written = write(fd, bytes, length);
        if (written < 0) {
            return false;
        }
    }
    return true;
}

static void encode(const struct ddl_record *record, struct text *to) {
    const uint32_t head[] = {MAGIC, VERSION};
    const uint32_t flags_and_length[] = {record->flags, (uint32_t)record->names.length};
    text_add(to, head, sizeof head);
    text_add(to, &record->position.uuid, sizeof record->position.uuid);
    text_add(to, &record->position.seqno, sizeof record->position.seqno);
    text_add(to, flags_and_length, sizeof flags_and_length);
    text_add(to, &record->tables_hash, sizeof record->tables_hash);
    text_add(to, record->names.at, record->names.length);
    text_add(to, record->data.at, record->data.length);
    const uint64_t checksum = to->failed ? 0 : XXH3_64bits(to->at, to->length);
    text_add(to, &checksum, sizeof checksum);
}

// The file gets its name only when it is whole, so one that cannot be read has been damaged since.
bool ddl_record_write(const char *data_dir, const struct ddl_record *record) {
    struct text bytes = {0};
    encode(record, &bytes);
    errno = ENOMEM;
    const int directory = bytes.failed ? -1 : open_directory(data_dir);
    const int file = directory < 0 ? -1 : openat(directory, NEW_FILE, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    const bool is_written = close_after(file, file >= 0 && write_all(file, bytes.at, bytes.length) && fsync(file) == 0) &&
                            renameat(directory, NEW_FILE, directory, DDL_RECORD_FILE) == 0 && fsync(directory) == 0;
    text_free(&bytes);
    return close_after(directory, is_written);
}

bool ddl_record_remove(const char *data_dir) {
    const int directory = open_directory(data_dir);
    return close_after(directory, directory >= 0 && (unlinkat(directory, NEW_FILE, 0) == 0 || errno == ENOENT) &&
                                      (unlinkat(directory, DDL_RECORD_FILE, 0) == 0 || errno == ENOENT) && fsync(directory) == 0);
}

static bool decode(const uint8_t *bytes, size_t length, struct ddl_record *record) {
    if (length < sizeof(uint64_t) || XXH3_64bits(bytes, length - sizeof(uint64_t)) != get_u64(bytes + length - sizeof(uint64_t))) {
        return false;
    }
    struct frame_in in = {.at = bytes, .end = bytes + length - sizeof(uint64_t)};
    const uint32_t magic = frame_get_u32(&in);
    if (magic != MAGIC || frame_get_u32(&in) != VERSION) {
        return false;
    }
    frame_get_uuid(&in, &record->position.uuid);
    record->position.seqno = (int64_t)frame_get_u64(&in);
    record->flags = frame_get_u32(&in);
    record->names.length = frame_get_u32(&in);
    record->tables_hash = frame_get_u64(&in);
    record->names.at = frame_get(&in, record->names.length);
    record->data = (struct bytes){in.at, (size_t)(in.end - in.at)};
    return !in.failed;
}

enum ddl_record_state ddl_record_read(const char *data_dir, struct ddl_record *record) {
    *record = (struct ddl_record){0};
    const int directory = open_directory(data_dir);
    const int file = directory < 0 ? -1 : openat(directory, DDL_RECORD_FILE, O_RDONLY | O_CLOEXEC);
    if (!close_after(directory, file >= 0)) {
        return errno == ENOENT ? DDL_RECORD_NONE : DDL_RECORD_UNREADABLE;
    }
    struct stat about;
    uint8_t *memory = fstat(file, &about) == 0 && about.st_size <= INT32_MAX ? malloc((size_t)about.st_size + 1) : NULL;
    const bool is_read = memory && read(file, memory, (size_t)about.st_size) == about.st_size;
    if (!close_after(file, is_read && decode(memory, (size_t)about.st_size, record))) {
        free(memory);
        *record = (struct ddl_record){0};
        return DDL_RECORD_UNREADABLE;
    }
    record->memory = memory;
    return DDL_RECORD_READ;
}
