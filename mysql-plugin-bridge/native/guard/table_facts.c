// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "table_facts.h"

#include "keys/catalog.h"
#include "server.h"

#include <fcntl.h>
#include <limits.h>
#include <stdatomic.h>
#include <string.h>
#include <unistd.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

// Places in a .frm file, whose format every release of the server must read. The form's place is stored behind the file's extras.
enum { FRM_ENGINE = 3, FRM_EXTRAS_LENGTH = 4, FRM_ENGINE_OF_PARTITIONS = 61, FRM_HEADER = 64, FORM_EXPRESSIONS_LENGTH = 286 };
enum { FRM_CHOICES = 39, CHOICE_OF_SEQUENCE = 3 << 4, CHOICE_IS_SEQUENCE = 2 << 4 };
enum { ENGINE_PARTITIONS = 20, EXTRA_SYSTEM_TIME = 4 };
// A remembered table is one word: the high bits of its name's hash, and these.
enum { ENGINE_BITS = 0xFF, PARTITIONED = 1 << 8, VERSIONED = 1 << 9 };
enum { DEPENDENCE_SHIFT = 10, DEPENDENCE_BITS = 255 << 10, DEPENDENCE_IS_KNOWN = 1 << 18, SEQUENCE = 1 << 19 };
enum { FACTS = 0xFFFFF, SLOTS = 1 << 14 };

static struct slot {
    _Atomic uint64_t table;
    _Atomic int changes; // how many ALTER TABLE run on tables of this slot
} slots[SLOTS];

static _Thread_local struct slot *changing;

static uint64_t hash_of(struct object_name table) {
    return XXH3_64bits_withSeed(table.name, strlen(table.name), XXH3_64bits(table.database, strlen(table.database)));
}

static void path_of(struct object_name table, char path[PATH_MAX]) {
    mariadb.file_of(path, PATH_MAX - 1, table.database, table.name, ".frm", 0);
}

static uint32_t number_at(int file, off_t place, size_t bytes) {
    uint32_t number = 0;
    return pread(file, &number, bytes, place) == (ssize_t)bytes ? number : 0;
}

// Each extra has a type and a length of one byte. If that length is 0, one of two bytes follows.
static bool has_extra(int file, off_t end, unsigned type) {
    off_t at = FRM_HEADER;
    while (at < end && number_at(file, at, 1) != type) {
        const uint32_t length = number_at(file, at + 1, 1);
        at += length ? 2 + length : 4 + number_at(file, at + 2, 2);
    }
    return at < end;
}

static unsigned read_facts(struct object_name table) {
    char path[PATH_MAX];
    path_of(table, path);
    const int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0) {
        return ENGINE_NONE | DEPENDENCE_IS_KNOWN;
    }
    const unsigned engine = number_at(file, FRM_ENGINE, 1);
    const unsigned choices = number_at(file, FRM_CHOICES, 1);
    const off_t behind_extras = FRM_HEADER + (off_t)number_at(file, FRM_EXTRAS_LENGTH, 2);
    const unsigned facts = (engine == ENGINE_PARTITIONS ? number_at(file, FRM_ENGINE_OF_PARTITIONS, 1) | PARTITIONED : engine) |
                           (engine == ENGINE_INNODB && has_extra(file, behind_extras, EXTRA_SYSTEM_TIME) ? VERSIONED : 0) |
                           (engine == ENGINE_INNODB && (choices & CHOICE_OF_SEQUENCE) == CHOICE_IS_SEQUENCE ? SEQUENCE : 0);
    const off_t form = number_at(file, behind_extras, 4);
    const bool has_expressions = number_at(file, form + FORM_EXPRESSIONS_LENGTH, 2) > 0;
    close(file);
    return has_expressions ? facts : facts | DEPENDENCE_IS_KNOWN;
}

static void remember(uint64_t hash, unsigned facts) {
    struct slot *slot = &slots[hash % SLOTS];
    if (slot->changes == 0) {
        slot->table = (hash & ~(uint64_t)FACTS) | facts;
    }
}

// 0 if nothing is remembered.
static unsigned recall(uint64_t hash) {
    const struct slot *slot = &slots[hash % SLOTS];
    const uint64_t known = slot->changes == 0 ? slot->table : 0;
    return (known | FACTS) == (hash | FACTS) ? known & FACTS : 0;
}

static unsigned facts_of(struct object_name table) {
    const uint64_t hash = hash_of(table);
    const unsigned known = recall(hash);
    if (known) {
        return known;
    }
    const unsigned facts = read_facts(table);
    if ((facts & ENGINE_BITS) != ENGINE_NONE) { // or the file may only be out of reach for the moment
        remember(hash, facts);
    }
    return facts;
}

static struct table_facts unpacked(unsigned facts) {
    return (struct table_facts){(int)(facts & ENGINE_BITS), facts & PARTITIONED, facts & SEQUENCE};
}

struct table_facts table_facts_of(struct object_name table) { return unpacked(facts_of(table)); }

// The server lets no other function of the session into an index. A virtual column that another one uses counts as indexed, too.
// A stored column can differ as well: appliers compute it anew beside a key USING HASH, and those of series 11.8 always.
// A TIMESTAMP needs no time zone to be tested for NULL, or to be given in seconds.
static const char DEPENDENCE[] =
    "WITH c AS (SELECT column_name AS name, CONCAT('`', REPLACE(column_name, '`', '``'), '`') AS quoted, data_type AS type, "
    "extra LIKE 'STORED%%' AS is_stored, generation_expression AS expression, column_key = 'PRI' AS is_key "
    "FROM information_schema.columns WHERE table_schema = %d AND table_name = %n), "
    "k AS (SELECT column_name AS name FROM information_schema.statistics WHERE table_schema = %d AND table_name = %n), "
    "kept AS (SELECT *, is_stored AS for_stored FROM c WHERE expression IS NOT NULL AND (is_stored OR name IN (SELECT name FROM k))), "
    "v AS (SELECT * FROM kept UNION SELECT used.*, kept.for_stored FROM kept, c used, c user "
    "WHERE used.expression IS NOT NULL AND NOT used.is_stored AND INSTR(user.expression, used.quoted) "
    "AND (user.name = kept.name OR NOT user.is_stored)), "
    "zoned AS (SELECT v.for_stored FROM v, c WHERE c.type = 'timestamp' AND (c.name = v.name OR INSTR(REPLACE(REPLACE(REPLACE("
    "v.expression, CONCAT(c.quoted, ' is null'), ''), CONCAT(c.quoted, ' is not null'), ''), CONCAT('unix_timestamp(', c.quoted), ''), "
    "c.quoted))), "
    "found_by AS (SELECT expression AS expression_of_found FROM c WHERE expression IS NOT NULL AND NOT is_stored "
    "AND NOT EXISTS (SELECT 1 FROM c WHERE is_key)) "
    "SELECT EXISTS (SELECT 1 FROM v WHERE INSTR(expression, '/')) + 2 * EXISTS (SELECT 1 FROM zoned WHERE NOT for_stored) "
    "+ IF(EXISTS (SELECT 1 FROM c WHERE is_key), 4, 4 + 8) * EXISTS (SELECT 1 FROM zoned WHERE for_stored) "
    "+ 16 * EXISTS (SELECT 1 FROM found_by WHERE INSTR(expression_of_found, '/')) "
    "+ 32 * EXISTS (SELECT 1 FROM found_by, c WHERE c.type = 'timestamp' AND INSTR(expression_of_found, c.quoted) "
    "OR expression_of_found RLIKE '(unix_?time(stamp)?|cur(date|time)|current_timestamp)[(]') "
    "+ 64 * EXISTS (SELECT 1 FROM found_by WHERE expression_of_found RLIKE '(^|[( ,])(@[`@]|(rand|uuid|uuid_short|sys_guid|sysdate|"
    "connection_id|user|current_user|current_role|database|dayname|monthname)[(]|week[(](?![^()]*,[0-9][)])|"
    "date_format[(].*(?-i)%%[WMab])') + 128 * EXISTS (SELECT 1 FROM c WHERE is_stored) FROM c LIMIT 1";

int table_facts_dependence(struct object_name table) {
    const unsigned facts = facts_of(table);
    if (facts & DEPENDENCE_IS_KNOWN) {
        return (int)((facts & DEPENDENCE_BITS) >> DEPENDENCE_SHIFT);
    }
    const long dependence = catalog_ask(table, DEPENDENCE);
    if (dependence == CATALOG_UNKNOWN) {
        return DEPENDS_ON_PRECISION | DEPENDS_ON_TIME_ZONE | STORES_VALUES;
    }
    remember(hash_of(table), facts | DEPENDENCE_IS_KNOWN | (unsigned)dependence << DEPENDENCE_SHIFT);
    return (int)dependence;
}

struct table_facts table_facts_read(struct object_name table) { return unpacked(read_facts(table)); }

bool table_facts_is_versioned(struct object_name table) {
    const unsigned known = recall(hash_of(table));
    return (known ? known : read_facts(table)) & VERSIONED;
}

void table_facts_forget(struct object_name table) {
    struct slot *slot = &slots[hash_of(table) % SLOTS];
    slot->table = 0;
    catalog_forget();
}

void table_facts_begin_change(struct object_name table) {
    table_facts_end_change();
    changing = &slots[hash_of(table) % SLOTS];
    changing->changes++;
}

void table_facts_end_change(void) {
    if (changing) {
        catalog_forget();
        changing->table = 0;
        changing->changes--;
        changing = NULL;
    }
}
