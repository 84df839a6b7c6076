// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// How far the data of this server is. Some starters find out and say it (wsrep_start_position): Debian's unit, mysqld_safe. With all
// others the provider asks the engines itself, but only if the last end left the question open.
#include "recovery.h"

#include "base/frames.h"
#include "base/provider.h"
#include "base/symbols.h"
#include "base/uuid.h"
#include "gtid_domain.h"
#include "recovery_server.h"
#include "saved_state.h"
#include "xid.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

// What grastate.dat says. Its seqno is written when the server leaves the group, and its engines close after that: killed in between, a
// server can have less. So the end of the process is noted there as well, in a comment, which goes when the file is written anew.
struct saved {
    bool nameless; // of no group, or half replaced: no position is worth anything
    long long seqno;
    bool closed;
    bool whole; // its last line is one
};

static const char CLOSED[] = "# closed\n";
static bool follows_crash;
static char *saved_path; // of a server whose data is known to be what the file says, or newer
static long long doubted = WSREP_SEQNO_UNDEFINED; // but for this seqno, which was there when the data had less

static struct saved read_saved(const char *path) {
    FILE *file = fopen(path, "re");
    struct saved saved = {.nameless = !file, .seqno = WSREP_SEQNO_UNDEFINED};
    char line[256];
    while (file && fgets(line, sizeof line, file)) {
        char value[37];
        wsrep_uuid_t uuid;
        saved.whole = strchr(line, '\n') != NULL;
        if (sscanf(line, " uuid : %36s", value) == 1) {
            saved.nameless = uuid_from_text(value, &uuid) && !uuid_defined(&uuid);
        } else if (sscanf(line, " seqno : %lld", &saved.seqno) != 1 && strcmp(line, CLOSED) == 0) {
            saved.closed = true;
        }
    }
    if (file) {
        fclose(file);
    }
    return saved;
}

static void __attribute__((destructor)) note_end(void) {
    const struct saved saved = saved_path ? read_saved(saved_path) : (struct saved){.nameless = true};
    if (!saved.nameless && saved.seqno >= 0 && saved.seqno != doubted && !saved.closed && saved.whole) {
        const int fd = open(saved_path, O_WRONLY | O_APPEND | O_CLOEXEC);
        if (fd >= 0) {
            (void)!write(fd, CLOSED, sizeof CLOSED - 1); // without it the next start asks the engines
            close(fd);
        }
    }
    free(saved_path);
    saved_path = NULL;
}

// With snapshots that come by SQL (mysqldump) the engines are open before the provider is loaded, and nobody else can open them; the
// server reads what is in them. Otherwise they are opened after the group has said whether there is a snapshot. False: they are not open.
static bool open_engines_say(struct position *position) {
    bool (*later)(void);
    bool (*checkpoint)(struct xid *);
    *(void **)&later = symbol_address(SYMBOL_WSREP_BEFORE_SE);
    *(void **)&checkpoint = symbol_address(SYMBOL_WSREP_GET_SE_CHECKPOINT);
    if (!later || !checkpoint || later()) {
        return false;
    }
    struct xid xid = {.format = -1};
    checkpoint(&xid);
    if (xid_is_position(&xid)) {
        memcpy(position->gtid.uuid.data, xid.data + XID_UUID, sizeof position->gtid.uuid.data);
        position->gtid.seqno = (int64_t)get_u64((const uint8_t *)xid.data + XID_SEQNO);
        position->domain = xid.data[XID_VERSION] < 'f' ? 0 : get_u32((const uint8_t *)xid.data + XID_DOMAIN);
    }
    return true;
}

static bool ask_engines(struct provider *p) {
    struct position position = {.gtid.seqno = WSREP_SEQNO_UNDEFINED};
    char reason[512] = "they have no position";
    if (!open_engines_say(&position)) {
        provider_log(p, WSREP_LOG_INFO, "The position of the data is unknown since the last shutdown: asking the storage engines");
        recovery_ask(&position, RECOVERY_PATIENCE, RECOVERY_PATIENCE, reason, sizeof reason);
    }
    if (position.gtid.seqno < 0) {
        provider_log(p, WSREP_LOG_WARN, "The storage engines do not know the position of the data: %s. "
            "This node asks for a snapshot", reason);
        return false;
    }
    p->start = position.gtid;
    gtid_domain_recovered(position.domain);
    provider_log(p, WSREP_LOG_INFO, "The storage engines have all transactions up to %lld", (long long)position.gtid.seqno);
    return true;
}

// A batch that fails leaves the seqno of its last member as the position, until that member is applied alone.
static void refuse_false_position(struct provider *p, const struct saved *saved) {
    const bool has_left_in_order = saved->closed && saved->seqno == p->start.seqno;
    if (p->start.seqno < 0) {
        return; // the engines were not asked
    }
    if (!has_left_in_order && saved_state_is_false_position(p, &p->start)) {
        provider_log(p, WSREP_LOG_INFO, "The storage engines may lack write sets before their position %lld, because a batch had failed "
                     "there. This node asks for a snapshot", (long long)p->start.seqno);
        saved_state_doubt(p);
        p->start = (wsrep_gtid_t){.seqno = WSREP_SEQNO_UNDEFINED};
    } else {
        saved_state_forget_false_positions(p);
    }
}

void recovery_find(struct provider *p) {
    const uint8_t *recovers = symbol_address(SYMBOL_WSREP_RECOVERY); // the option of that name, which only such a server has
    char *path = NULL;
    if (!recovers || *recovers || asprintf(&path, "%s/grastate.dat", p->args.data_dir) < 0) {
        return;
    }
    const struct saved saved = read_saved(path);
    follows_crash = !saved.nameless && !saved.closed;
    const bool told = uuid_defined(&p->start.uuid) && p->start.seqno >= 0;
    free(saved_path);
    saved_path = NULL;
    if (told || saved.nameless || (saved.seqno >= 0 && saved.closed) || ask_engines(p)) {
        refuse_false_position(p, &saved);
        saved_path = path;
        doubted = p->start.seqno >= 0 && p->start.seqno < saved.seqno ? saved.seqno : WSREP_SEQNO_UNDEFINED;
    } else {
        free(path);
    }
}

bool recovery_follows_crash(void) { return follows_crash; }
