// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "snapshot_check.h"

#include "base/copy_catalog.h"
#include "base/provider.h"
#include "copy_source.h"
#include "mariadb/file_catalog.h"
#include "mariadb/saved_state.h"
#include "startup.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

// The count must outlive the start anew, and the next snapshot replaces all files.
#define REJECTED "CARILLON_REJECTED_SNAPSHOTS"

// The seqno of the view in which the server has asked for files; undefined if it has not.
static _Atomic int64_t asked_in_view = WSREP_SEQNO_UNDEFINED;

static long rejected_snapshots(void) {
    const char *count = getenv(REJECTED);
    return count ? strtol(count, NULL, 10) : 0;
}

void snapshot_check_prepare(struct provider *p, void **request, size_t *length) {
    pthread_mutex_lock(&p->lock);
    asked_in_view = p->view && p->view->state_id.seqno > 0 ? p->view->state_id.seqno : 0;
    pthread_mutex_unlock(&p->lock);
    file_catalog_remove(p->args.data_dir);
    static const char LAST_WORD[] = "\0" COPY_WITHOUT_DDL;
    char *longer = rejected_snapshots() > 0 ? realloc(*request, *length + sizeof LAST_WORD) : NULL;
    if (longer) {
        memcpy(longer + *length, LAST_WORD, sizeof LAST_WORD);
        *request = longer;
        *length += sizeof LAST_WORD;
    }
}

static _Noreturn void reject(struct provider *p, const char *why) {
    saved_state_doubt(p);
    char count[24];
    snprintf(count, sizeof count, "%ld", rejected_snapshots() + 1);
    if (rejected_snapshots() + 1 >= COPY_ATTEMPTS || setenv(REJECTED, count, 1) != 0) {
        provider_log(p, WSREP_LOG_ERROR, "The snapshot differs from its donor again: %s. This node has no data, and exits. Check the "
                     "options of the snapshot's tool on the donor, and the disks of both nodes", why);
        startup_exit(p, EXIT_FAILURE);
    }
    provider_log(p, WSREP_LOG_WARN, "The snapshot differs from its donor: %s. The server starts anew, and takes another snapshot", why);
    startup_restart(p);
}

void snapshot_check_failed(struct provider *p) {
    if (asked_in_view >= 0 && rejected_snapshots() == 0 && setenv(REJECTED, "1", 1) == 0) {
        provider_log(p, WSREP_LOG_WARN, "The snapshot's script has failed. The server starts anew, and takes another snapshot while DDL "
                     "waits on the donor");
        saved_state_doubt(p);
        startup_restart(p);
    }
}

void snapshot_check_files(struct provider *p, const wsrep_uuid_t *history) {
    const wsrep_gtid_t earliest = {*history, atomic_exchange(&asked_in_view, WSREP_SEQNO_UNDEFINED)};
    if (earliest.seqno < 0) {
        return;
    }
    struct text why = {0};
    const enum file_catalog_verdict verdict = file_catalog_compare(p->args.data_dir, earliest, &why);
    file_catalog_remove(p->args.data_dir);
    if (verdict == FILE_CATALOG_DIFFERS) {
        reject(p, why.failed ? "memory ran out" : why.at);
    }
    if (verdict == FILE_CATALOG_ABSENT) {
        provider_log(p, WSREP_LOG_WARN, "The snapshot has no catalog of its donor, and is not compared. Run carillon check");
    } else {
        provider_log(p, WSREP_LOG_INFO, "The snapshot equals the catalog of its donor");
    }
    text_free(&why);
}
