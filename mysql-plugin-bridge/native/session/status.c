// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "status.h"

#include "base/frames.h"
#include "base/provider.h"
#include "variables.h"

#include <stdlib.h>

bool status_init(struct status *status) {
    memset(status, 0, sizeof *status);
    pthread_mutex_init(&status->lock, NULL);
    status->node_comment = strdup("Initialized");
    return status->node_comment != NULL;
}

void status_destroy(struct status *status) {
    free(status->reply);
    free(status->node_comment);
    pthread_mutex_destroy(&status->lock);
}

void status_keep_reply(struct provider *p, const uint8_t *body, size_t length) {
    uint8_t *copy = malloc(length ? length : 1);
    if (!copy) {
        return;
    }
    memcpy(copy, body, length);
    pthread_mutex_lock(&p->status->lock);
    free(p->status->reply);
    p->status->reply = copy;
    p->status->reply_length = length;
    pthread_mutex_unlock(&p->status->lock);
}

void status_set_state(struct provider *p, int state, const char *comment, size_t length) {
    char *copy = strndup(comment, length);
    if (!copy) {
        return;
    }
    pthread_mutex_lock(&p->status->lock);
    free(p->status->node_comment);
    p->status->node_comment = copy;
    p->status->node_state = state;
    pthread_mutex_unlock(&p->status->lock);
}

bool status_desynced(struct provider *p) {
    pthread_mutex_lock(&p->status->lock);
    const int state = p->status->node_state;
    pthread_mutex_unlock(&p->status->lock);
    return state == WSREP_MEMBER_DONOR;
}

bool status_catches_up(struct provider *p) {
    pthread_mutex_lock(&p->status->lock);
    const int state = p->status->node_state;
    pthread_mutex_unlock(&p->status->lock);
    return state == WSREP_MEMBER_JOINER || state == WSREP_MEMBER_JOINED;
}

void status_forget(struct provider *p) {
    static const char comment[] = "Initialized";
    pthread_mutex_lock(&p->status->lock);
    free(p->status->reply);
    p->status->reply = NULL;
    p->status->reply_length = 0;
    pthread_mutex_unlock(&p->status->lock);
    status_set_state(p, WSREP_MEMBER_UNDEFINED, comment, sizeof comment - 1);
}

bool status_read(struct frame_in *in, struct variables *s) {
    const uint32_t count = frame_get_u32(in);
    for (uint32_t i = 0; i < count && !in->failed; i++) {
        size_t name_length;
        const char *name = frame_get_str(in, &name_length);
        const uint8_t type = frame_get_u8(in);
        size_t text_length = 0;
        const char *text = type == WSREP_VAR_STRING ? frame_get_str(in, &text_length) : NULL;
        const uint64_t bits = type == WSREP_VAR_STRING ? 0 : frame_get_u64(in);
        if (type > WSREP_VAR_DOUBLE) {
            in->failed = true;
        }
        char *own_name = s && !in->failed ? strndup(name, name_length) : NULL;
        if (own_name) {
            variables_any(s, own_name, (wsrep_var_type_t)type, text ? strndup(text, text_length) : NULL, bits);
        }
    }
    return !in->failed;
}
