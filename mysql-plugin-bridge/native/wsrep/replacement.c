// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "replacement.h"

#include "base/provider.h"
#include "mariadb/saved_state.h"
#include "order/feed.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static const char VERB[] = "snapshot ";

enum { DONORS_BYTES = 4096 };

// The scripts of all snapshot methods leave a file with this ending alone.
static bool find_path(const struct provider *p, char path[PATH_MAX]) {
    const char *directory = p->args.data_dir;
    return directory && *directory && snprintf(path, PATH_MAX, "%s/carillon-donors.galera.cache", directory) < PATH_MAX;
}

static bool write_durably(const char *path, const char *directory, const char *donors) {
    const int file = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    const int parent = open(directory, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    const bool ok = file >= 0 && parent >= 0 && dprintf(file, "%s\n", donors) > 0 && fdatasync(file) == 0 && fsync(parent) == 0;
    const int error = errno;
    if (file >= 0) {
        close(file);
    }
    if (parent >= 0) {
        close(parent);
    }
    errno = error;
    return ok;
}

bool replacement_request(struct provider *p, const char *request) {
    char path[PATH_MAX];
    if (strncmp(request, VERB, sizeof VERB - 1) != 0 || strlen(request) >= DONORS_BYTES || !p->primary || !find_path(p, path)) {
        return false;
    }
    if (!write_durably(path, p->args.data_dir, request + sizeof VERB - 1)) {
        provider_log(p, WSREP_LOG_WARN, "This node keeps its data, because %s cannot be written (%s)", path, strerror(errno));
        unlink(path);
        return false;
    }
    saved_state_doubt(p);
    feed_fail(p, "carillon repair has found that its data differs from that of the other nodes");
    return true;
}

char *replacement_donors(struct provider *p) {
    char path[PATH_MAX];
    char donors[DONORS_BYTES] = "";
    FILE *file = find_path(p, path) ? fopen(path, "re") : NULL;
    if (!file) {
        return NULL;
    }
    const bool is_whole = fgets(donors, sizeof donors, file) && strchr(donors, '\n');
    fclose(file);
    if (!is_whole) {
        return NULL; // the request has then failed, and the node has kept its position
    }
    donors[strcspn(donors, "\n")] = 0;
    provider_log(p, WSREP_LOG_INFO, "Only %s may be this node's donor, as carillon repair has chosen. To allow other donors, remove %s",
                 donors, path);
    return strdup(donors);
}

void replacement_end(struct provider *p) {
    char path[PATH_MAX];
    if (!p->inconsistent && find_path(p, path)) {
        unlink(path);
    }
}
