// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "read_lease.h"

#include "base/frames.h"
#include "base/park.h"
#include "base/provider.h"
#include "identity.h"
#include "post.h"
#include "session.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/stat.h>

// An answer that is 9 ms late leaves no gap. Each renewal wakes all sidecars.
#define RENEWAL_PERIOD (18 * MS)

enum { POSITIONS_MAGIC = 0x534F5043, POSITIONS_VERSION = 1 };

// The beginning of the sidecar's file `positions`.
struct shared_lease {
    uint32_t magic, version;
    _Atomic uint64_t reader;
    _Atomic int64_t seqno;
    _Atomic int64_t end; // of now_ns()
    _Atomic int64_t blocked;
};

static struct shared_lease *mapped;
static struct shared_lease *_Atomic shared; // NULL while no sidecar keeps it
static _Atomic uint64_t reader;
static _Atomic bool may_ask;
static _Atomic int64_t next_renewal;

// A new file takes the address of the former one, so that a thread that still looks there finds memory.
static bool map_positions(const char *directory) {
    char path[PATH_MAX];
    snprintf(path, sizeof path, "%s/positions", directory);
    const int file = open(path, O_RDONLY | O_CLOEXEC);
    struct stat facts;
    void *memory = file >= 0 && fstat(file, &facts) == 0 && facts.st_size >= (off_t)sizeof *mapped
                       ? mmap(mapped, sizeof *mapped, PROT_READ, MAP_SHARED | (mapped ? MAP_FIXED : 0), file, 0)
                       : MAP_FAILED;
    if (file >= 0) {
        close(file);
    }
    mapped = memory != MAP_FAILED ? memory : mapped;
    return memory != MAP_FAILED && mapped->magic == POSITIONS_MAGIC && mapped->version == POSITIONS_VERSION;
}

// Without the file every read asks the group. A file of another node has another reader.
void read_lease_begin(struct provider *p) {
    reader = get_u64(session_id(p->session).data + 8) ^ (uint64_t)now_ns();
    shared = p->session->state_dir && map_positions(p->session->state_dir) ? mapped : NULL;
    may_ask = true;
}

void read_lease_end(void) {
    may_ask = false;
    shared = NULL;
}

bool read_lease_holds(int64_t now, int64_t *seqno) {
    const struct shared_lease *lease = shared;
    if (!lease || lease->reader != reader || lease->end <= now) {
        return false;
    }
    *seqno = lease->seqno;
    return true;
}

int64_t read_lease_blocking_ddl(void) {
    const struct shared_lease *lease = shared;
    const int64_t blocked = lease ? lease->blocked : 0;
    return blocked > 0 ? blocked : INT64_MAX;
}

bool read_lease_is_due(int64_t now) { return now >= atomic_load_explicit(&next_renewal, memory_order_relaxed); }

void read_lease_renew(struct provider *p, int64_t now) {
    int64_t due = next_renewal;
    if (now < due || !may_ask || !atomic_compare_exchange_strong(&next_renewal, &due, now + RENEWAL_PERIOD)) {
        return;
    }
    uint8_t frame[FRAME_HEADER_LENGTH + 16];
    frame_header(frame, sizeof frame, FRAME_LEASE, 0);
    put_u64(frame + FRAME_HEADER_LENGTH, reader);
    put_u64(frame + FRAME_HEADER_LENGTH + 8, (uint64_t)now);
    session_post(p, frame, sizeof frame); // without a lease, reads ask the group
}
