// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "table_facts.h"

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
enum { ENGINE_PARTITIONS = 20 };
// A remembered table is one word: the high bits of its name's hash, and these.
enum { ENGINE_BITS = 0xFF, PARTITIONED = 1 << 8, DEPENDENCE_SHIFT = 9, DEPENDENCE_BITS = 3 << 9, DEPENDENCE_IS_KNOWN = 1 << 11 };
enum { FACTS = 0xFFF, SLOTS = 1 << 14 };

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

static unsigned read_facts(struct object_name table) {
    char path[PATH_MAX];
    path_of(table, path);
    const int file = open(path, O_RDONLY | O_CLOEXEC);
    if (file < 0) {
        return ENGINE_NONE | DEPENDENCE_IS_KNOWN;
    }
    const unsigned engine = number_at(file, FRM_ENGINE, 1);
    const unsigned facts = engine == ENGINE_PARTITIONS ? number_at(file, FRM_ENGINE_OF_PARTITIONS, 1) | PARTITIONED : engine;
    const off_t form = number_at(file, FRM_HEADER + (off_t)number_at(file, FRM_EXTRAS_LENGTH, 2), 4);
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

static unsigned facts_of(struct object_name table) {
    const uint64_t hash = hash_of(table);
    struct slot *slot = &slots[hash % SLOTS];
    const uint64_t known = slot->changes == 0 ? slot->table : 0;
    if ((known | FACTS) == (hash | FACTS)) {
        return known & FACTS;
    }
    const unsigned facts = read_facts(table);
    if ((facts & ENGINE_BITS) != ENGINE_NONE) { // or the file may only be out of reach for the moment
        remember(hash, facts);
    }
    return facts;
}

struct table_facts table_facts_of(struct object_name table) {
    const unsigned facts = facts_of(table);
    return (struct table_facts){(int)(facts & ENGINE_BITS), facts & PARTITIONED};
}

// The server lets no other function of the session into an index. A virtual column that another one uses counts as indexed, too.
// A stored column can differ as well: ON DUPLICATE KEY UPDATE computes it anew in both images of the row, so only appliers write it.
static const char DEPENDENCE[] =
    "WITH c AS (SELECT column_name AS name, data_type AS type, IF(extra LIKE 'VIRTUAL%%', generation_expression, NULL) AS expression, "
    "extra LIKE 'STORED%%' AND INSTR(generation_expression, '/') AS stores_quotient FROM information_schema.columns "
    "WHERE table_schema = %d AND table_name = %n), "
    "indexed AS (SELECT * FROM c WHERE expression IS NOT NULL AND name IN (SELECT column_name FROM information_schema.statistics "
    "WHERE table_schema = %d AND table_name = %n)), "
    "v AS (SELECT * FROM indexed UNION SELECT used.* FROM indexed, c used, c user "
    "WHERE used.expression IS NOT NULL AND INSTR(user.expression, used.name)) "
    "SELECT (EXISTS (SELECT 1 FROM v WHERE INSTR(expression, '/')) OR EXISTS (SELECT 1 FROM c WHERE stores_quotient)) "
    "+ 2 * EXISTS (SELECT 1 FROM v, c WHERE c.type = 'timestamp' "
    "AND (c.name = v.name OR INSTR(v.expression, CONCAT('`', REPLACE(c.name, '`', '``'), '`')))) FROM c LIMIT 1";

int table_facts_dependence(struct object_name table) {
    const unsigned facts = facts_of(table);
    if (facts & DEPENDENCE_IS_KNOWN) {
        return (int)((facts & DEPENDENCE_BITS) >> DEPENDENCE_SHIFT);
    }
    const long dependence = catalog_ask(table, DEPENDENCE);
    if (dependence == CATALOG_UNKNOWN) {
        return DEPENDS_ON_PRECISION | DEPENDS_ON_TIME_ZONE;
    }
    remember(hash_of(table), facts | DEPENDENCE_IS_KNOWN | (unsigned)dependence << DEPENDENCE_SHIFT);
    return (int)dependence;
}

int table_facts_read_engine(struct object_name table) { return (int)(read_facts(table) & ENGINE_BITS); }

void table_facts_forget(struct object_name table) { slots[hash_of(table) % SLOTS].table = 0; }

void table_facts_begin_change(struct object_name table) {
    table_facts_end_change();
    changing = &slots[hash_of(table) % SLOTS];
    changing->changes++;
}

void table_facts_end_change(void) {
    if (changing) {
        changing->table = 0;
        changing->changes--;
        changing = NULL;
    }
}
