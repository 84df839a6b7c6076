// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "file_catalog.h"

#include "base/copy_catalog.h"
#include "base/uuid.h"
#include "base/whole_file.h"
#include "local_query.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

// mariadb-backup copies files with this ending under its lock, and the server takes them for no table.
#define STORED_AS "mysql/carillon_catalog.opt"
#define DIGEST_OF(table, columns) "SELECT CONCAT(COUNT(*), ':', BIT_XOR(CRC32(CONCAT_WS(0x00, " columns ")))) FROM " table

// FileCatalog.java, which compares bases, has the same lists and rules.
static const char DEFINITIONS[] = " .frm .opt .par .TRG .TRN .MRG ";
static const char ROWS[] = " .ibd .isl .MYD .MYI .MAD .MAI .CSV .CSM .ARZ ";

static bool is_among(const char *endings, const char *ending) {
    char word[8];
    return snprintf(word, sizeof word, " %s ", ending) < (int)sizeof word && strstr(endings, word);
}

// Running DDL makes such files beside a backup's lock, and each start of a server alters its own tables.
static bool is_transient(const char *database, const char *file) {
    return strstr(file, "#sql") || strstr(file, "#TMP#") || strncmp(file, "FTS_", 4) == 0 ||
           (strcmp(database, "mysql") == 0 && (strncmp(file, "wsrep_", 6) == 0 || strncmp(file, "carillon_", 9) == 0));
}

// The server encodes the names of its own files, so that they have no such character.
static bool has_plain_name(const char *name) { return name[0] != '.' && name[0] != '#' && !strpbrk(name, "\t\n"); }

static bool add_file(const char *directory, const char *database, const char *file, struct text *catalog) {
    const char *ending = strrchr(file, '.');
    char path[PATH_MAX + NAME_MAX + 8];
    if (!ending || !has_plain_name(file) || is_transient(database, file)) {
        return true;
    }
    if (is_among(ROWS, ending)) {
        // A partition's file has the table's name before a '#'. The copy of a table with DATA DIRECTORY may have the file for the link.
        snprintf(path, sizeof path, "%s/%.*s.frm", directory, (int)strcspn(file, "#."), file);
        text_format(catalog, "%s/%.*s%s\t%s\n", database, (int)(ending - file), file, strcmp(ending, ".isl") == 0 ? ".ibd" : ending,
                    access(path, F_OK) == 0 ? "rows" : COPY_CATALOG_OPTIONAL);
        return true;
    }
    if (!is_among(DEFINITIONS, ending)) {
        return true;
    }
    snprintf(path, sizeof path, "%s/%s", directory, file);
    struct text content = {0};
    const bool is_read = whole_file_read(path, &content);
    const int error = errno;
    // mariadb-backup puts an empty db.opt into each directory that has no file.
    if (is_read && (content.length > 0 || strcmp(file, "db.opt") != 0)) {
        text_format(catalog, "%s/%s\t%016llx\n", database, file, (unsigned long long)XXH3_64bits(content.at, content.length));
    }
    text_free(&content);
    errno = error;
    return is_read || error == ENOENT;
}

static bool add_database(const char *data_dir, const char *database, struct text *catalog) {
    char directory[PATH_MAX];
    snprintf(directory, sizeof directory, "%s/%s", data_dir, database);
    DIR *files = opendir(directory);
    if (!files) {
        return errno == ENOTDIR || errno == ENOENT || errno == EACCES; // as for lost+found
    }
    bool ok = true;
    for (const struct dirent *file; ok && (file = readdir(files));) {
        ok = add_file(directory, database, file->d_name, catalog);
    }
    const int error = errno;
    closedir(files);
    errno = error;
    return ok;
}

// These objects are rows of the server's own tables. `unreadable` stands for those of a table that cannot be read.
static void add_stored_programs(const char *unreadable, struct text *catalog) {
    static const char *const queries[][2] = {
        {"the stored routines", DIGEST_OF("mysql.proc", "HEX(db), HEX(name), type, HEX(definer), param_list, returns, body")},
        // A server that starts drops the events whose time is over.
        {"the events", DIGEST_OF("mysql.event WHERE on_completion = 'PRESERVE' OR COALESCE(ends, execute_at) IS NULL",
                                 "HEX(db), HEX(name), HEX(definer), body")}};
    for (size_t i = 0; i < sizeof queries / sizeof *queries; i++) {
        struct text digest = {0};
        const bool is_read = local_query(queries[i][1], &digest) && !digest.failed;
        text_format(catalog, "%s\t%s\n", queries[i][0], is_read ? digest.at : unreadable);
        text_free(&digest);
    }
}

static bool add_catalog(const char *data_dir, const char *unreadable, struct text *catalog) {
    struct text ignored = {0};
    if (local_query_is_possible()) {
        local_query("SELECT CONCAT(',', @@ignore_db_dirs, ',')", &ignored);
        add_stored_programs(unreadable, catalog);
    }
    DIR *databases = opendir(data_dir);
    bool ok = databases != NULL;
    for (const struct dirent *entry; ok && (entry = readdir(databases));) {
        char listed[NAME_MAX + 3];
        snprintf(listed, sizeof listed, ",%s,", entry->d_name);
        if (has_plain_name(entry->d_name) && !(ignored.at && strstr(ignored.at, listed))) {
            ok = add_database(data_dir, entry->d_name, catalog);
        }
    }
    text_add(catalog, "", 0);
    const int error = catalog->failed ? ENOMEM : errno;
    if (databases) {
        closedir(databases);
    }
    text_free(&ignored);
    errno = error;
    return ok && !catalog->failed;
}

// The fields of a line in the server's log of the DDL that has run during a backup.
enum { DDL_ENGINE = 2, DDL_DATABASE = 4, DDL_TABLE, DDL_NEW_ENGINE = 7, DDL_NEW_DATABASE = 9, DDL_NEW_TABLE, DDL_FIELDS };

static bool is_other_engine(const char *engine) { return *engine && strcmp(engine, "InnoDB") != 0; }

// mariadb-backup can give such a table the rows of another one, and no name or definition shows that. So the catalog gets a line that no
// copy has.
static bool add_renamed_tables(const char *data_dir, struct text *catalog) {
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/ddl.log", data_dir);
    struct text log = {0};
    const bool is_read = whole_file_read(path, &log);
    for (char *rest = is_read ? log.at : NULL, *line; (line = strsep(&rest, "\n"));) {
        const char *fields[DDL_FIELDS];
        for (size_t i = 0; i < DDL_FIELDS; i++) {
            fields[i] = line ? strsep(&line, "\t") : "";
        }
        if (*fields[DDL_NEW_TABLE] && (is_other_engine(fields[DDL_ENGINE]) || is_other_engine(fields[DDL_NEW_ENGINE])) &&
            (strcmp(fields[DDL_DATABASE], fields[DDL_NEW_DATABASE]) != 0 || strcmp(fields[DDL_TABLE], fields[DDL_NEW_TABLE]) != 0)) {
            text_format(catalog, "a sure copy of %s/%s, which was renamed meanwhile\trows\n", fields[DDL_DATABASE], fields[DDL_TABLE]);
            break;
        }
    }
    const int error = errno;
    text_free(&log);
    errno = error;
    return is_read || error == ENOENT;
}

enum { HEADER_BYTES = 32 + UUID_TEXT_BYTES };

// The seqno follows.
static void write_header(const wsrep_uuid_t *history, char header[HEADER_BYTES]) {
    char uuid[UUID_TEXT_BYTES];
    uuid_to_text(history, uuid);
    snprintf(header, HEADER_BYTES, "carillon catalog 1 at %s:", uuid);
}

bool file_catalog_store(const char *data_dir, wsrep_gtid_t position, bool is_for_mariabackup) {
    char header[HEADER_BYTES];
    write_header(&position.uuid, header);
    struct text catalog = {0};
    text_format(&catalog, "%s%lld\n", header, (long long)position.seqno);
    const bool ok = (!is_for_mariabackup || add_renamed_tables(data_dir, &catalog)) &&
                    add_catalog(data_dir, COPY_CATALOG_OPTIONAL, &catalog) && whole_file_replace(data_dir, STORED_AS, catalog.at);
    const int error = errno;
    text_free(&catalog);
    errno = error;
    return ok;
}

void file_catalog_remove(const char *data_dir) {
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/" STORED_AS, data_dir);
    unlink(path);
}

enum file_catalog_verdict file_catalog_compare(const char *data_dir, wsrep_gtid_t earliest, struct text *why) {
    char header[HEADER_BYTES];
    write_header(&earliest.uuid, header);
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/" STORED_AS, data_dir);
    struct text stored = {0};
    struct text own = {0};
    char *objects = NULL;
    enum file_catalog_verdict verdict = FILE_CATALOG_DIFFERS;
    const bool is_read = whole_file_read(path, &stored);
    // A server of release 1.0.0 keeps the file that it has got with its own snapshot, and passes it on.
    if (is_read ? strncmp(stored.at, header, strlen(header)) != 0 || strtoll(stored.at + strlen(header), &objects, 10) < earliest.seqno
                : errno == ENOENT) {
        verdict = FILE_CATALOG_ABSENT;
    } else if (!is_read || !add_catalog(data_dir, "unreadable", &own)) {
        text_format(why, "its files cannot be read: %s", strerror(errno));
    } else if (!copy_catalog_differs(objects, own.at, why)) {
        verdict = FILE_CATALOG_EQUAL;
    }
    text_free(&stored);
    text_free(&own);
    return verdict;
}
