// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "frm.h"

#include "base/symbols.h"
#include "base/whole_file.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

// Places in the file's header, in its form, and in the records of a column, a key, a key's part and an expression.
enum { HEADER_VERSION = 2, HEADER_EXTRAS_LENGTH = 4, HEADER_KEYS = 6, HEADER_ROW_FORMAT = 40, HEADER_BYTES = 64 };
enum { HEADER_KEYS_LENGTH = 14, HEADER_RECORD_LENGTH = 16, HEADER_OPTIONS = 30, HEADER_LONG_KEYS_LENGTH = 47, OPTION_PACKS_RECORD = 1 };
enum { FORM_COLUMNS = 258, FORM_SCREENS_LENGTH = 260, FORM_NAMES_LENGTH = 268, FORM_MEMBERS_LENGTH = 274, FORM_COMMENTS_LENGTH = 284 };
enum { FORM_EXPRESSIONS_LENGTH = 286, FORM_BYTES = 288 };
enum { COLUMN_LENGTH = 3, COLUMN_FLAGS = 8, COLUMN_COLLATION_HIGH = 11, COLUMN_TYPE = 13, COLUMN_COLLATION_LOW = 14, COLUMN_BYTES = 17 };
enum { COLUMN_PLACE = 5, COLUMN_PLACE_BYTES = 3 }; // it counts from 1
enum { COLUMN_ROLE = 10, ROLE_COUNTER = 15 };
enum { KEYS_HEAD_BYTES = 6, KEY_PARTS = 4, KEY_ALGORITHM = 5, KEY_BYTES = 8, PART_LENGTH = 7, PART_BYTES = 9 };
enum { EXPRESSIONS_HEAD_BYTES = 16, EXPRESSION_COLUMN = 1, EXPRESSION_LENGTH = 3, EXPRESSION_NAME_LENGTH = 5, EXPRESSION_BYTES = 6 };

enum { MAGIC = 0x01FE, VERSION_OLDEST = 9, VERSION_WITH_EXPRESSIONS = 11, ROW_FORMAT_REDUNDANT = 4, NAME_SEPARATOR = 0xFF };
enum { COLUMN_IS_NULLABLE = 0x8000, COLLATION_BINARY = 63, KEY_IS_NOT_UNIQUE = 1, ALGORITHM_HASH = 5, PART_COLUMN_BITS = 0x3FFF };
enum { EXTRA_PERIOD = 3, EXTRA_VERSIONS = 4, EXTRA_PLUGIN_TYPES = 130, EXTRA_PERIOD_KEYS = 131, EXPRESSION_IS_VIRTUAL = 0 };
enum { EXPRESSION_IS_STORED = 1 };
enum { TYPE_FLOAT = 4, TYPE_DOUBLE = 5, TYPE_OLD_TIMESTAMP = 7, TYPE_OLD_TIME = 11, TYPE_OLD_DATETIME = 12, TYPE_VARCHAR = 15 };
enum { TYPE_TINY_BLOB = 249, TYPE_BLOB = 252, TYPE_CHAR = 254, TYPE_GEOMETRY = 255, WHOLE_TIME = 10, WHOLE_DATETIME = 19 };

struct parser {
    struct frm *frm;
    bool failed; // something lies beyond the file, or names no column
};

struct span {
    size_t begin, end;
};

static size_t number_at(struct parser *in, size_t place, size_t bytes) {
    uint32_t number = 0;
    in->failed |= place + bytes > in->frm->file.length;
    if (!in->failed) {
        memcpy(&number, in->frm->file.at + place, bytes);
    }
    return number;
}

static struct bytes bytes_at(struct parser *in, size_t place, size_t length) {
    in->failed |= place + length > in->frm->file.length;
    return in->failed ? (struct bytes){0} : (struct bytes){(const uint8_t *)in->frm->file.at + place, length};
}

static size_t column_number(struct parser *in, size_t number) {
    in->failed |= number >= in->frm->column_count;
    return in->failed ? 0 : number;
}

// Each extra has a type and a length of one byte. If that length is 0, one of two bytes follows. MySQL's files have a slash instead.
static struct span find_extra(struct parser *in, size_t type) {
    const size_t end = HEADER_BYTES + (number_at(in, HEADER_BYTES, 1) == '/' ? 0 : number_at(in, HEADER_EXTRAS_LENGTH, 2));
    for (size_t at = HEADER_BYTES; at < end && !in->failed;) {
        const size_t length = number_at(in, at + 1, 1);
        const struct span extra = {at + (length ? 2 : 4), at + (length ? 2 + length : 4 + number_at(in, at + 2, 2))};
        if (number_at(in, at, 1) == type) {
            return extra;
        }
        at = extra.end;
    }
    return (struct span){0};
}

static struct frm_column read_column(struct parser *in, size_t at) {
    const size_t type = number_at(in, at + COLUMN_TYPE, 1);
    const size_t length = number_at(in, at + COLUMN_LENGTH, 2);
    const size_t collation = number_at(in, at + COLUMN_COLLATION_HIGH, 1) << 8 | number_at(in, at + COLUMN_COLLATION_LOW, 1);
    const bool is_blob = type >= TYPE_TINY_BLOB && type <= TYPE_BLOB;
    const bool is_string = type == TYPE_VARCHAR || type == TYPE_CHAR;
    const bool has_fraction = length > (type == TYPE_OLD_TIME ? WHOLE_TIME : WHOLE_DATETIME);
    return (struct frm_column){.type = (uint8_t)type,
                               .offset = number_at(in, at + COLUMN_PLACE, COLUMN_PLACE_BYTES) - 1,
                               .string_bytes = is_blob || type == TYPE_GEOMETRY ? SIZE_MAX : is_string ? length : 0,
                               .collation = (is_blob || is_string) && collation != COLLATION_BINARY ? (unsigned)collation : 0,
                               .is_nullable = number_at(in, at + COLUMN_FLAGS, 2) & COLUMN_IS_NULLABLE,
                               .is_counter = number_at(in, at + COLUMN_ROLE, 1) == ROLE_COUNTER,
                               .is_char = type == TYPE_CHAR,
                               .is_real = type == TYPE_FLOAT || type == TYPE_DOUBLE,
                               .has_unknown_size =
                                   has_fraction && (type == TYPE_OLD_TIMESTAMP || type == TYPE_OLD_TIME || type == TYPE_OLD_DATETIME)};
}

// A separator stands before and behind each name, and becomes its end.
static void read_names(struct parser *in, size_t at) {
    const struct frm *frm = in->frm;
    for (size_t i = 0; i < frm->column_count && !in->failed; i++) {
        frm->columns[i].name = frm->file.at + ++at;
        while (number_at(in, at, 1) != NAME_SEPARATOR && !in->failed) {
            at++;
        }
        if (!in->failed) {
            frm->file.at[at] = 0;
        }
    }
}

static void read_expressions(struct parser *in, struct span expressions) {
    const struct frm *frm = in->frm;
    if (number_at(in, HEADER_VERSION, 1) < VERSION_WITH_EXPRESSIONS) { // before MariaDB 10.2. Any column may then be virtual
        for (size_t i = 0; i < frm->column_count; i++) {
            frm->columns[i].is_virtual = expressions.end > expressions.begin;
        }
        return;
    }
    for (size_t at = expressions.begin + EXPRESSIONS_HEAD_BYTES; at < expressions.end && !in->failed;) {
        const size_t kind = number_at(in, at, 1);
        if (kind == EXPRESSION_IS_VIRTUAL || kind == EXPRESSION_IS_STORED) {
            struct frm_column *column = &frm->columns[column_number(in, number_at(in, at + EXPRESSION_COLUMN, 2))];
            column->is_virtual = kind == EXPRESSION_IS_VIRTUAL;
            column->is_stored_expression = kind == EXPRESSION_IS_STORED;
        }
        at += EXPRESSION_BYTES + number_at(in, at + EXPRESSION_LENGTH, 2) + number_at(in, at + EXPRESSION_NAME_LENGTH, 1);
    }
}

// Each such column has its number, in one byte or in the two behind 252, and the name of its type behind that name's length.
static void read_plugin_types(struct parser *in) {
    enum { TWO_BYTES_FOLLOW = 252 };
    const struct span types = find_extra(in, EXTRA_PLUGIN_TYPES);
    for (size_t at = types.begin; at < types.end && !in->failed; at += 1 + number_at(in, at, 1)) {
        const bool is_long = number_at(in, at, 1) == TWO_BYTES_FOLLOW;
        struct frm_column *column = &in->frm->columns[column_number(in, number_at(in, at + is_long, 1 + is_long))];
        column->has_plugin_type = true;
        column->collation = 0;
        column->string_bytes = column->string_bytes == SIZE_MAX ? SIZE_MAX : 0; // a UUID has the length of its text there
        at += is_long ? 3 : 1;
    }
}

static void read_columns(struct parser *in) {
    struct frm *frm = in->frm;
    const size_t form = number_at(in, HEADER_BYTES + number_at(in, HEADER_EXTRAS_LENGTH, 2), 4);
    const size_t count = number_at(in, form + FORM_COLUMNS, 2);
    frm->columns = count > 0 && count <= COLUMNS_MAX ? calloc(count, sizeof *frm->columns) : NULL;
    if (!frm->columns) {
        in->failed = true;
        return;
    }
    frm->column_count = count;
    const size_t first = form + FORM_BYTES + number_at(in, form + FORM_SCREENS_LENGTH, 2);
    for (size_t i = 0; i < count; i++) {
        frm->columns[i] = read_column(in, first + i * COLUMN_BYTES);
    }
    const size_t names = first + count * COLUMN_BYTES;
    const size_t expressions = names + number_at(in, form + FORM_NAMES_LENGTH, 2) + number_at(in, form + FORM_MEMBERS_LENGTH, 2) +
                               number_at(in, form + FORM_COMMENTS_LENGTH, 2);
    const size_t members = names + number_at(in, form + FORM_NAMES_LENGTH, 2);
    frm->texts = bytes_at(in, members, expressions + number_at(in, form + FORM_EXPRESSIONS_LENGTH, 2) - members);
    read_names(in, names);
    read_expressions(in, (struct span){expressions, expressions + number_at(in, form + FORM_EXPRESSIONS_LENGTH, 2)});
    read_plugin_types(in);
}

// The extra has the count of such keys, and then their numbers.
static bool has_period(struct parser *in, size_t key) {
    const struct span keys = find_extra(in, EXTRA_PERIOD_KEYS);
    bool has = false;
    for (size_t at = keys.begin + 2; at < keys.end; at += 2) {
        has |= number_at(in, at, 2) == key;
    }
    return has;
}

static struct frm_key_part read_part(struct parser *in, size_t at) {
    const size_t number = column_number(in, (number_at(in, at, 2) & PART_COLUMN_BITS) - 1);
    const size_t length = number_at(in, at + PART_LENGTH, 2);
    return (struct frm_key_part){number, length < in->frm->columns[number].string_bytes ? length : 0};
}

static bool may_be_primary(const struct frm *frm, const struct frm_key *key) {
    bool may = !key->is_hashed;
    for (size_t i = 0; i < key->part_count; i++) {
        const struct frm_column *column = &frm->columns[key->parts[i].column];
        may &= !column->is_nullable && !column->is_virtual && !key->parts[i].prefix_bytes;
    }
    return may;
}

static void read_keys(struct parser *in) {
    struct frm *frm = in->frm;
    size_t at = number_at(in, HEADER_KEYS, 2);
    const size_t low = number_at(in, at, 1);
    const size_t count = low & 0x80 ? number_at(in, at + 1, 1) << 7 | (low & 0x7F) : low;
    frm->keys = calloc(count + 1, sizeof *frm->keys);
    in->failed |= !frm->keys;
    at += KEYS_HEAD_BYTES;
    for (size_t number = 0; number < count && !in->failed; number++) {
        struct frm_key key = {.is_hashed = number_at(in, at + KEY_ALGORITHM, 1) == ALGORITHM_HASH,
                              .has_period = has_period(in, number),
                              .part_count = number_at(in, at + KEY_PARTS, 1)};
        const bool is_unique = key.is_hashed || !(number_at(in, at, 2) & KEY_IS_NOT_UNIQUE);
        in->failed |= key.part_count > FRM_KEY_PARTS_MAX;
        at += KEY_BYTES;
        for (size_t i = 0; i < key.part_count && !in->failed; i++, at += PART_BYTES) {
            key.parts[i] = read_part(in, at);
        }
        if (is_unique && !in->failed) {
            frm->has_primary_key |= number == 0 && may_be_primary(frm, &key);
            frm->keys[frm->key_count++] = key;
        }
    }
}

// Both extras end with the numbers of their two columns.
static void read_periods(struct parser *in) {
    struct frm *frm = in->frm;
    const struct span period = find_extra(in, EXTRA_PERIOD);
    const struct span versions = find_extra(in, EXTRA_VERSIONS);
    frm->period[0] = period.end ? column_number(in, number_at(in, period.end - 4, 2)) : FRM_NO_COLUMN;
    frm->period[1] = period.end ? column_number(in, number_at(in, period.end - 2, 2)) : FRM_NO_COLUMN;
    frm->version_end = versions.end ? column_number(in, number_at(in, versions.end - 2, 2)) : FRM_NO_COLUMN;
}

bool frm_parse(struct frm *frm) {
    struct parser in = {frm, frm->file.failed};
    if (number_at(&in, 0, 2) != MAGIC || number_at(&in, HEADER_VERSION, 1) < VERSION_OLDEST) {
        return false;
    }
    frm->is_redundant = number_at(&in, HEADER_ROW_FORMAT, 1) == ROW_FORMAT_REDUNDANT;
    frm->record_bytes = number_at(&in, HEADER_RECORD_LENGTH, 2);
    const size_t keys_length = number_at(&in, HEADER_KEYS_LENGTH, 2);
    const size_t keys_bytes = keys_length == UINT16_MAX ? number_at(&in, HEADER_LONG_KEYS_LENGTH, 4) : keys_length;
    frm->defaults = bytes_at(&in, number_at(&in, HEADER_KEYS, 2) + keys_bytes, frm->record_bytes);
    frm->first_null_bit = !(number_at(&in, HEADER_OPTIONS, 2) & OPTION_PACKS_RECORD);
    read_columns(&in);
    read_keys(&in);
    read_periods(&in);
    return !in.failed;
}

bool frm_read(const char *database, const char *table, struct frm *frm) {
    *frm = (struct frm){0};
    unsigned (*path_of)(char *path, size_t size, const char *database, const char *table, const char *extension, unsigned flags);
    char path[PATH_MAX];
    if (!symbol_bind(&path_of, SYMBOL_BUILD_TABLE_FILENAME)) {
        return false;
    }
    path_of(path, sizeof path - 1, database, table, ".frm", 0);
    const bool is_read = whole_file_read(path, &frm->file);
    frm->is_missing = !is_read && errno == ENOENT;
    return is_read && frm_parse(frm);
}

void frm_free(struct frm *frm) {
    text_free(&frm->file);
    free(frm->columns);
    free(frm->keys);
}

size_t frm_column_named(const struct frm *frm, const char *name) {
    for (size_t i = 0; i < frm->column_count; i++) {
        if (strcasecmp(frm->columns[i].name, name) == 0) {
            return i;
        }
    }
    return FRM_NO_COLUMN;
}
