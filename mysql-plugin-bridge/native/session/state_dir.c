// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Chooses the state directory of a sidecar that the server starts. It is never inside the data directory, whose directories snapshots copy
// and delete. A carillon.dir in there is a symbolic link to it, and the sidecar keeps the durable files in the data directory itself
// (docs/internals/log.md, "The state and the data directory").
#include "state_dir.h"

#include "base/confined.h"
#include "base/provider.h"
#include "base/symbols.h"
#include "session.h"

#include <errno.h>
#include <grp.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

static const char SHARED_STATE_DIR[] = "/var/lib/carillon";
static const char MARIABACKUP[] = "mariabackup";

static char *join(const char *a, const char *b, const char *c) {
    char *text = NULL;
    return asprintf(&text, "%s%s%s", a, b, c) < 0 ? NULL : text;
}

static bool make_dir(const char *path) {
    struct stat info;
    if (mkdir(path, 0700) == 0) {
        return true;
    }
    const int saved = errno;
    const bool ok = saved == EEXIST && stat(path, &info) == 0 && S_ISDIR(info.st_mode) && access(path, R_OK | W_OK | X_OK) == 0;
    errno = saved == EEXIST ? EACCES : saved;
    return ok;
}

static char *data_dir_path(struct provider *p) {
    char *path = realpath(p->args.data_dir && *p->args.data_dir ? p->args.data_dir : ".", NULL);
    return path ? path : strdup(p->args.data_dir ? p->args.data_dir : ".");
}

// Of this process, as chown takes them.
static void own_names(char *user, char *group, size_t size) {
    char buffer[1024];
    struct passwd passwd;
    struct passwd *found_user = NULL;
    snprintf(user, size, "%u", (unsigned)geteuid());
    if (getpwuid_r(geteuid(), &passwd, buffer, sizeof buffer, &found_user) == 0 && found_user) {
        snprintf(user, size, "%s", found_user->pw_name);
    }
    struct group entry;
    struct group *found_group = NULL;
    snprintf(group, size, "%u", (unsigned)getegid());
    if (getgrgid_r(getegid(), &entry, buffer, sizeof buffer, &found_group) == 0 && found_group) {
        snprintf(group, size, "%s", found_group->gr_name);
    }
}

// Takes `path` over.
static bool try_dir(struct session *s, char *path) {
    free(s->state_dir);
    s->state_dir = path;
    return path && make_dir(path);
}

// Anybody may make a directory of that name in /dev/shm first.
static bool try_memory(struct session *s, const char *hash) {
    struct stat info;
    return try_dir(s, join("/dev/shm/carillon-", hash, "")) && lstat(s->state_dir, &info) == 0 && S_ISDIR(info.st_mode) &&
           info.st_uid == geteuid() && (info.st_mode & 077) == 0;
}

static bool choose_default(struct session *s, const char *data_dir, char *reason, size_t size) {
    if (try_dir(s, join(data_dir, ".carillon", ""))) {
        return true;
    }
    char first[128]; // the next call of strerror() may overwrite its text
    snprintf(first, sizeof first, "%s", strerror(errno));
    char hash[17];
    snprintf(hash, sizeof hash, "%016llx", (unsigned long long)XXH3_64bits(data_dir, strlen(data_dir)));
    if (try_dir(s, join(SHARED_STATE_DIR, "/", hash))) {
        return true;
    }
    const int second = errno;
    if (s->state_link && try_memory(s, hash)) {
        return true; // a container with a read-only root; only sockets and links are kept there
    }
    char user[64];
    char group[64];
    own_names(user, group, sizeof user);
    snprintf(reason, size,
             "no place for the node's state: %s.carillon (%s), %s/%s (%s). Run this as root, once: install -d -o %s -g %s -m 700 %s ; or "
             "name a directory that the server may write to with the option carillon.dir, such as %s/carillon%s", data_dir,
             first, SHARED_STATE_DIR, hash, strerror(second), user, group, SHARED_STATE_DIR, data_dir, confinement(second));
    return false;
}

// `path` with its directory resolved, but not its last name, which may be a link. NULL: that directory does not exist.
static char *resolve_parent(const char *path) {
    char *copy = join(*path == '/' ? "" : "./", path, "");
    if (!copy) {
        return NULL;
    }
    for (size_t length = strlen(copy); length > 2 && copy[length - 1] == '/';) {
        copy[--length] = 0;
    }
    char *name = strrchr(copy, '/');
    *name++ = 0;
    char *parent = realpath(*copy ? copy : "/", NULL);
    char *resolved = parent ? join(parent, "/", name) : NULL;
    free(parent);
    free(copy);
    return resolved;
}

static bool is_directly_in(const char *path, const char *dir) {
    const size_t length = strlen(dir);
    if (strncmp(path, dir, length) != 0 || path[length] != '/') {
        return false;
    }
    const char *name = path + length + 1;
    return *name && !strchr(name, '/') && strcmp(name, ".") != 0 && strcmp(name, "..") != 0;
}

// Where the operator's own link leads to a state, which the sidecar then finds there. NULL: it is no such link.
static char *state_behind_link(const char *link) {
    struct stat info;
    char *state = lstat(link, &info) == 0 && S_ISLNK(info.st_mode) ? join(link, "/node.state", "") : NULL;
    const bool has_state = state && lstat(state, &info) == 0 && S_ISREG(info.st_mode);
    free(state);
    return has_state ? realpath(link, NULL) : NULL;
}

static bool choose_named(struct provider *p, const char *data_dir, char *reason, size_t size) {
    struct session *s = p->session;
    char *named = resolve_parent(p->options.dir);
    if (named && is_directly_in(named, data_dir)) {
        s->state_link = named;
        char *former = state_behind_link(named);
        return former ? try_dir(s, former) || choose_default(s, data_dir, reason, size) : choose_default(s, data_dir, reason, size);
    }
    const size_t length = strlen(data_dir);
    const bool is_nested = named && strncmp(named, data_dir, length) == 0 && named[length] == '/' && strchr(named + length + 1, '/');
    free(named);
    if (is_nested) {
        snprintf(reason, size, "carillon.dir=%s is in a directory of the data directory, which snapshots copy and delete. Name one "
                 "directly in the data directory, such as %s/carillon, and move the state there", p->options.dir, data_dir);
        return false;
    }
    if (try_dir(s, strdup(p->options.dir))) {
        return true;
    }
    snprintf(reason, size, "the state directory carillon.dir=%s cannot be made or written to (%s)%s", p->options.dir, strerror(errno),
             confinement(errno));
    return false;
}

bool state_dir_choose(struct provider *p, char *reason, size_t size) {
    char *data_dir = data_dir_path(p);
    if (!data_dir) {
        snprintf(reason, size, "memory ran out");
        return false;
    }
    const bool ok = p->options.dir ? choose_named(p, data_dir, reason, size) : choose_default(p->session, data_dir, reason, size);
    free(data_dir);
    return ok;
}

static void remove_link(const char *link) {
    struct stat info;
    if (lstat(link, &info) == 0 && S_ISLNK(info.st_mode)) {
        unlink(link); // where this fails, so does the symlink() after it, which says so
    }
}

void state_link_make(struct provider *p) {
    const struct session *s = p->session;
    if (!s->state_link) {
        return;
    }
    remove_link(s->state_link);
    if (symlink(s->state_dir, s->state_link) != 0) {
        provider_log(p, WSREP_LOG_WARN, "Cannot make carillon.dir, %s, a link (%s): commands and the endpoint find this node in %s",
                     s->state_link, strerror(errno), s->state_dir);
    }
}

void state_link_begin(struct provider *p) {
    void (*ignore)(const char *name);
    *(void **)&ignore = symbol_address(SYMBOL_IGNORE_DB_DIRS_APPEND);
    if (p->session->state_link && ignore) {
        ignore(strrchr(p->session->state_link, '/') + 1); // MariaDB lists a link to a directory as a database
    }
    state_link_make(p);
}

void state_link_hide(struct provider *p) {
    if (p->session->state_link) {
        remove_link(p->session->state_link);
    }
}

void state_link_hide_from(struct provider *p, const char *method) {
    if (strcmp(method, MARIABACKUP) != 0) { // that one sends only the files of tables
        state_link_hide(p);
    }
}
