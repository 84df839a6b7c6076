// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "conflicts.h"

#include "base/frames.h"
#include "base/provider.h"
#include "order/trx.h"
#include "session/post.h"
#include "write_set/write_set.h"

enum {
    KEYS_FIRST = 256, // in the frame that says who lost
    KEYS_IN_PIECE = 1024, // a post is short
    KEYS_TOLD_MAX = 16 << 10
};

struct loser {
    bool forced;
    int64_t seqno;
    int64_t winner;
    uint64_t trx_id;
    uint64_t connection_id;
};

// A sidecar that does not know of further keys takes their frames for those of nobody.
static const struct loser nobody = {.seqno = WSREP_SEQNO_UNDEFINED, .winner = WSREP_SEQNO_UNDEFINED};

static void add(struct frame_out *frames, const struct loser *loser, const struct write_set *ws, uint32_t from, uint32_t to) {
    struct frame_out out;
    frame_begin(&out, FRAME_LOST, 0);
    frame_put_u8(&out, loser->forced);
    frame_put_u64(&out, (uint64_t)loser->seqno);
    frame_put_u64(&out, (uint64_t)loser->winner);
    frame_put_u64(&out, loser->trx_id);
    frame_put_u64(&out, loser->connection_id);
    frame_put_str(&out, (const char *)ws->keys.at + (size_t)from * WS_KEY_LENGTH, (size_t)(to - from) * WS_KEY_LENGTH);
    frame_put_str(&out, (const char *)ws->values.at, from ? 0 : ws->values.length);
    if (frame_end(&out)) {
        put_u16(out.bytes + 6, from ? FRAME_LOST_KEYS : 0);
        frame_put(frames, out.bytes, out.length);
    } else {
        frames->failed = true;
    }
    frame_out_free(&out);
}

static void tell(struct provider *p, const struct loser *loser, const struct write_set *ws) {
    const uint32_t count = ws->key_count < KEYS_TOLD_MAX ? ws->key_count : KEYS_TOLD_MAX;
    const uint32_t first = count < KEYS_FIRST ? count : KEYS_FIRST;
    struct frame_out frames = {0};
    for (uint32_t at = first; at < count; at += KEYS_IN_PIECE) {
        add(&frames, &nobody, ws, at, count - at < KEYS_IN_PIECE ? count : at + KEYS_IN_PIECE);
    }
    add(&frames, loser, ws, 0, first);
    if (!frames.failed) {
        session_post(p, frames.bytes, frames.length); // the server may hold locks here; nothing but the journal misses it
    }
    frame_out_free(&frames);
}

void conflict_tell(struct provider *p, struct trx *trx) {
    pthread_mutex_lock(&trx->lock);
    const bool lost = trx->refused || trx->must_abort;
    const struct loser loser = {!trx->refused, trx->seqno, trx->aborted_by, trx->id, trx->connection_id};
    pthread_mutex_unlock(&trx->lock);
    if (lost) {
        tell(p, &loser, &trx->ws);
    }
}

void conflict_tell_reader(struct provider *p, uint64_t trx_id, int64_t winner) {
    static const struct write_set nothing;
    const struct loser loser = {true, WSREP_SEQNO_UNDEFINED, winner, trx_id, 0};
    tell(p, &loser, &nothing);
}
