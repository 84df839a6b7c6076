// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "outcomes.h"

#include "base/frames.h"
#include "base/intended_wait.h"
#include "base/park.h"
#include "base/provider.h"
#include "base/uuid.h"
#include "digest/outcome.h"
#include "session/calls.h"
#include "session/post.h"
#include "session/session.h"
#include "uncompared.h"
#include "votes.h"

// Sends and frees the frame. The text of the answer is the outcome. A wait without a limit is left to the check for stalls.
static wsrep_status_t ask(struct provider *p, struct frame_out *question, bool has_limit, struct text *outcome) {
    struct call call = {0};
    if (has_limit) {
        intended_wait_begin();
    }
    const wsrep_status_t status = session_call(p, question, &call, PARK_FOREVER);
    if (has_limit) {
        intended_wait_end();
    }
    if (status == WSREP_OK && call.text_length > 0) {
        text_add(outcome, call.text, call.text_length);
    }
    call_clear(&call);
    frame_out_free(question);
    return outcome->failed ? WSREP_NODE_FAIL : status;
}

static enum settlement judge(struct provider *p, const struct own_outcome *own, struct bytes of_group) {
    struct text why = {0};
    const bool is_different = ddl_outcome_differs(of_group, own->bytes, &why);
    if (is_different) {
        node_differs(p, own->seqno, "DDL %lld has not had the same outcome as on its origin: %s", (long long)own->seqno,
                     why.at && !why.failed ? why.at : "no memory is left for the reason");
    }
    text_free(&why);
    return is_different ? OUTCOME_DIFFERS : OUTCOME_AGREES;
}

static enum settlement compare(struct provider *p, const struct own_outcome *own) {
    if (!p->session->takes_outcomes) {
        return OUTCOME_NOT_COMPARED;
    }
    struct frame_out question;
    frame_begin(&question, FRAME_OUTCOME, 0);
    own_outcome_put(&question, own);
    struct text of_group = {0};
    enum settlement result = OUTCOME_POSTPONED;
    if (ask(p, &question, !own->has_failed, &of_group) == WSREP_OK) {
        const struct bytes expected = {(const uint8_t *)of_group.at, of_group.length};
        result = expected.length > 0 ? judge(p, own, expected) : OUTCOME_NOT_COMPARED;
    }
    text_free(&of_group);
    return result;
}

enum settlement outcome_settle(struct provider *p, const struct own_outcome *own) {
    if (own->of_group.length > 0) {
        return judge(p, own, own->of_group);
    }
    wsrep_uuid_t history;
    provider_group(p, &history);
    uncompared_add(p, &history, own);
    const enum settlement result = compare(p, own);
    if (result != OUTCOME_POSTPONED) {
        uncompared_remove(p, own->seqno);
    }
    return result;
}

void outcome_offer(struct provider *p, const struct own_outcome *own) {
    if (p->session->takes_outcomes) {
        struct frame_out offer;
        frame_begin(&offer, FRAME_OUTCOME, 0);
        own_outcome_put(&offer, own);
        session_post_frame(p, &offer);
        frame_out_free(&offer);
    }
}

bool outcome_of_group(struct provider *p, int64_t seqno, struct text *outcome) {
    if (!p->session->takes_outcomes) {
        return false;
    }
    struct frame_out question;
    frame_begin(&question, FRAME_OUTCOME_WANTED, 0);
    frame_put_u64(&question, (uint64_t)seqno);
    return ask(p, &question, true, outcome) == WSREP_OK && outcome->length > 0;
}

void outcomes_settle_postponed(struct provider *p, const wsrep_gtid_t *position) {
    struct text records = {0};
    uncompared_copy(p, &records);
    struct frame_in in = uncompared_records(&records);
    wsrep_uuid_t history;
    for (struct own_outcome own; !p->inconsistent && uncompared_next(&in, &history, &own);) {
        // A statement beyond the position comes again.
        const bool is_in_data = uuid_equal(&history, &position->uuid) && own.seqno <= position->seqno;
        if (!is_in_data || compare(p, &own) != OUTCOME_POSTPONED) {
            uncompared_remove(p, own.seqno);
        }
    }
    text_free(&records);
}
