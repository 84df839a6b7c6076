// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "ddl_tables.h"

#include "base/symbols.h"
#include "ddl_statement.h"
#include "local_query.h"
#include "parent_writes.h"
#include "server_locks.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

enum { FILE_NAME_BYTES = 512, FRM_HEADER = 64, FRM_ENGINE = 3, FRM_KIND = 39, FRM_PARTITIONS_ENGINE = 61 };
enum { ENGINE_INNODB = 12, ENGINE_PARTITIONS = 20, KIND_MASK = 0x30, KIND_SEQUENCE = 0x20 };
enum { CASCADES = 15 }; // of a foreign key's type: ON DELETE or ON UPDATE, with CASCADE or SET NULL

struct table {
    char database[NAME_BYTES];
    char name[NAME_BYTES];
    char directory[PATH_MAX];
    char frm[PATH_MAX + FILE_NAME_BYTES + sizeof "/.frm"];
};

struct foreign_key {
    uint64_t child;
    uint64_t parent;
    bool cascades;
    bool fires_triggers; // as far as the server's locks go: the child has triggers, and the key cascades
};

static bool locate(const char *data_dir, struct table_name name, struct table *table) {
    unsigned (*encode)(const char *from, char *to, size_t size);
    *(void **)&encode = symbol_address(SYMBOL_TABLENAME_TO_FILENAME);
    if (!encode) {
        return false;
    }
    char file[FILE_NAME_BYTES];
    snprintf(table->database, sizeof table->database, "%.*s", (int)name.database.length, (const char *)name.database.at);
    snprintf(table->name, sizeof table->name, "%.*s", (int)name.table.length, (const char *)name.table.at);
    encode(table->database, file, sizeof file);
    snprintf(table->directory, sizeof table->directory, "%s/%s", data_dir, file);
    encode(table->name, file, sizeof file);
    snprintf(table->frm, sizeof table->frm, "%s/%s.frm", table->directory, file);
    return true;
}

static bool hash_file(const char *path, uint64_t *hash) {
    FILE *file = fopen(path, "re");
    if (!file) {
        return errno == ENOENT;
    }
    uint8_t block[BUFSIZ];
    for (size_t length; !feof(file) && !ferror(file) && (length = fread(block, 1, sizeof block, file)) > 0;) {
        *hash = XXH3_64bits_withSeed(block, length, *hash);
    }
    const bool is_read = !ferror(file);
    fclose(file);
    return is_read;
}

bool ddl_tables_hash(const char *data_dir, struct bytes names, uint64_t *hash) {
    *hash = 0;
    struct table table;
    for (struct table_name name; names_next_table(&names, &name);) {
        if (!locate(data_dir, name, &table) || !hash_file(table.frm, hash)) {
            return false;
        }
    }
    return true;
}

static bool is_innodb_table(int frm) {
    uint8_t header[FRM_HEADER];
    return read(frm, header, sizeof header) == sizeof header && header[0] == 0xFE && header[1] == 1 &&
           header[header[FRM_ENGINE] == ENGINE_PARTITIONS ? FRM_PARTITIONS_ENGINE : FRM_ENGINE] == ENGINE_INNODB &&
           (header[FRM_KIND] & KIND_MASK) != KIND_SEQUENCE;
}

const char *ddl_tables_obstacle(const char *data_dir, struct bytes names) {
    const char *obstacle = "the statement's table was not found";
    struct table table;
    for (struct table_name name; names_next_table(&names, &name) && locate(data_dir, name, &table);) {
        if (table_is_of_mysql(name)) {
            return "the statement changes a system table";
        }
        // An applier that met such a connection's locks on other tables would crash the server.
        if (server_may_hold_table_lock(table.database, table.name)) {
            return "the statement runs under LOCK TABLES";
        }
        const int frm = open(table.frm, O_RDONLY | O_CLOEXEC);
        if (frm >= 0) {
            const bool is_innodb = is_innodb_table(frm);
            close(frm);
            if (!is_innodb) {
                return "a table of the statement is no InnoDB table";
            }
            obstacle = NULL;
        }
    }
    return obstacle;
}

bool ddl_tables_sync(const char *data_dir, struct bytes names) {
    bool is_synced = true;
    struct table table;
    for (struct table_name name; is_synced && names_next_table(&names, &name) && locate(data_dir, name, &table);) {
        const int directory = open(table.directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
        is_synced = directory >= 0 ? fsync(directory) == 0 : errno == ENOENT;
        if (directory >= 0) {
            close(directory);
        }
    }
    return is_synced;
}

// InnoDB has a table as `database/table`, spelled as in the names of files.
static bool hash_of_path(char *path, uint64_t *hash) {
    unsigned (*decode)(const char *from, char *to, size_t size, bool is_quiet);
    *(void **)&decode = symbol_address(SYMBOL_FILENAME_TO_TABLENAME);
    char *slash = strchr(path, '/');
    if (!decode || !slash) {
        return false;
    }
    char database[FILE_NAME_BYTES];
    char table[FILE_NAME_BYTES];
    *slash = 0;
    decode(path, database, sizeof database, true);
    *slash = '/';
    decode(slash + 1, table, sizeof table, true);
    *hash = table_hash((struct table_name){{(const uint8_t *)database, strlen(database)}, {(const uint8_t *)table, strlen(table)}});
    return true;
}

static bool may_have_triggers(const char *data_dir, const char *path) {
    char file[PATH_MAX];
    snprintf(file, sizeof file, "%s/%s.TRG", data_dir, path);
    return access(file, F_OK) == 0 || errno != ENOENT;
}

// `line` has the child, the parent and the type, with a tab between them.
static bool read_foreign_key(const char *data_dir, char *line, struct foreign_key *key) {
    char *child = strsep(&line, "\t");
    char *parent = strsep(&line, "\t");
    if (!line || !hash_of_path(child, &key->child) || !hash_of_path(parent, &key->parent)) {
        return false;
    }
    key->cascades = strtol(line, NULL, 10) & CASCADES;
    key->fires_triggers = key->cascades && may_have_triggers(data_dir, child);
    return true;
}

// From malloc; NULL: they cannot be read. The query takes no metadata lock, so the statement neither waits for it nor aborts it.
static struct foreign_key *read_foreign_keys(const char *data_dir, size_t *count) {
    static const char query[] =
        "SET STATEMENT group_concat_max_len = 1073741824 FOR SELECT CONCAT(COUNT(*), '\n', "
        "IFNULL(GROUP_CONCAT(for_name, '\t', ref_name, '\t', type SEPARATOR '\n'), '')) FROM information_schema.innodb_sys_foreign";
    struct text answer = {0};
    struct foreign_key *keys = NULL;
    if (local_query(query, &answer) && !answer.failed && answer.length > 0) {
        char *lines = answer.at;
        *count = strtoul(strsep(&lines, "\n"), NULL, 10);
        keys = calloc(*count + 1, sizeof *keys);
        for (size_t i = 0; keys && i < *count; i++) {
            if (!lines || !read_foreign_key(data_dir, strsep(&lines, "\n"), &keys[i])) {
                free(keys);
                keys = NULL;
            }
        }
    }
    text_free(&answer);
    return keys;
}

// Which locks an applier takes for foreign keys has changed from series to series.
static bool is_tested_with_foreign_keys(void) {
    const char *version = symbol_address(SYMBOL_SERVER_VERSION);
    return version && (strncmp(version, "10.11.", strlen("10.11.")) == 0 || strncmp(version, "11.8.", strlen("11.8.")) == 0);
}

static void add_tied(const struct foreign_key *keys, size_t count, const struct table_set *mentioned, struct table_set *locked,
                     struct table_set *tied) {
    for (size_t i = 0; i < count; i++) {
        if (table_set_has(mentioned, keys[i].parent)) {
            table_set_add(locked, keys[i].child);
            table_set_add(tied, keys[i].child);
        }
    }
    for (bool has_grown = true; has_grown;) {
        has_grown = false;
        for (size_t i = 0; i < count; i++) {
            if (keys[i].fires_triggers || table_set_has(keys[i].cascades ? tied : locked, keys[i].child)) {
                has_grown |= table_set_add(tied, keys[i].parent);
            }
        }
    }
}

static void exempt_children(const struct foreign_key *keys, size_t count, const struct table_set *changed) {
    struct table_set parents = {0};
    struct table_set children = {0};
    for (size_t i = 0; i < count; i++) {
        if (table_set_has(changed, keys[i].child)) {
            table_set_add(&parents, keys[i].parent);
        }
    }
    for (size_t i = 0; i < count; i++) {
        const uint64_t child = keys[i].child;
        if (table_set_has(changed, keys[i].parent) && !table_set_has(changed, child) && !table_set_has(&parents, child)) {
            table_set_add(&children, child);
        }
    }
    table_set_free(&parents);
    parent_writes_exempt(&children);
}

const char *ddl_tables_find_tied(const char *data_dir, struct bytes names, const struct ddl_statement *statement, struct table_set *tied) {
    size_t count = 0;
    struct foreign_key *keys = read_foreign_keys(data_dir, &count);
    if (!keys) {
        return "the foreign keys cannot be read from information_schema.innodb_sys_foreign";
    }
    struct table_set locked = {0}; // by the statement
    struct table_set mentioned = {0};
    struct table_set changed = {0}; // or made a parent
    table_set_add_names(&locked, names);
    table_set_add_names(tied, names);
    struct table table;
    for (struct table_name name; names_next_table(&names, &name);) {
        const bool is_located = locate(data_dir, name, &table);
        if (!is_located || ddl_statement_mentions(statement, table.name)) {
            table_set_add(&mentioned, table_hash(name));
            if (!is_located || statement->may_add_foreign_key || ddl_statement_may_change(statement, table.name)) {
                table_set_add(&changed, table_hash(name));
            }
        }
    }
    exempt_children(keys, count, &changed);
    table_set_free(&changed);
    bool has_foreign_key = false;
    for (size_t i = 0; i < count; i++) {
        has_foreign_key |= table_set_has(&locked, keys[i].child) || table_set_has(&locked, keys[i].parent);
    }
    add_tied(keys, count, &mentioned, &locked, tied);
    table_set_free(&locked);
    table_set_free(&mentioned);
    free(keys);
    return has_foreign_key && !is_tested_with_foreign_keys()
               ? "the table has foreign keys, and passing is tested with those only on MariaDB 10.11 and 11.8"
               : NULL;
}
