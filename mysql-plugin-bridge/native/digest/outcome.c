// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "outcome.h"

#include "base/frames.h"

#include <stdio.h>
#include <strings.h>

enum { FORMAT = 1 };

void outcome_add_object(struct outcome *outcome, const char *label, struct definition definition) {
    if (outcome->count < OUTCOME_OBJECTS) {
        struct outcome_object *object = &outcome->objects[outcome->count++];
        snprintf(object->label, sizeof object->label, "%s", label);
        object->definition = definition;
        return;
    }
    struct outcome_object *last = &outcome->objects[OUTCOME_OBJECTS - 1];
    struct definition *all = &last->definition;
    snprintf(last->label, sizeof last->label, "one of the statement's last objects");
    all->hash = all->hash * 31 + definition.hash + definition.presence;
    if (all->presence != OBJECT_IS_UNREAD && definition.presence != OBJECT_IS_ABSENT) {
        all->presence = definition.presence;
    }
}

static void add_byte(struct text *bytes, size_t value) { text_add(bytes, &(uint8_t){(uint8_t)value}, 1); }

static void add_string(struct text *bytes, const char *string) {
    add_byte(bytes, strlen(string));
    text_add(bytes, string, strlen(string));
}

void outcome_encode(const struct outcome *outcome, struct text *bytes) {
    add_byte(bytes, FORMAT);
    add_byte(bytes, outcome->flags);
    text_add(bytes, &outcome->error, sizeof outcome->error);
    text_add(bytes, &outcome->server, sizeof outcome->server);
    text_add(bytes, &outcome->rows.query, sizeof outcome->rows.query);
    text_add(bytes, &outcome->rows.hash, sizeof outcome->rows.hash);
    add_string(bytes, outcome->words);
    add_byte(bytes, outcome->count);
    for (const struct outcome_object *object = outcome->objects; object < outcome->objects + outcome->count; object++) {
        add_string(bytes, object->label);
        add_byte(bytes, object->definition.presence);
        text_add(bytes, &object->definition.hash, sizeof object->definition.hash);
    }
}

static void get_string(struct frame_in *in, char *string, size_t size) {
    const size_t length = frame_get_u8(in);
    const uint8_t *at = frame_get(in, length);
    snprintf(string, size, "%.*s", in->failed ? 0 : (int)length, in->failed ? "" : (const char *)at);
}

// False for a later format, too.
static bool decode(struct bytes bytes, struct outcome *outcome) {
    struct frame_in in = {.at = bytes.at, .end = bytes.at + bytes.length};
    if (frame_get_u8(&in) != FORMAT) {
        return false;
    }
    outcome->flags = frame_get_u8(&in);
    outcome->error = frame_get_u32(&in);
    outcome->server = frame_get_u32(&in);
    outcome->rows.query = frame_get_u64(&in);
    outcome->rows.hash = frame_get_u64(&in);
    get_string(&in, outcome->words, sizeof outcome->words);
    outcome->count = frame_get_u8(&in);
    for (size_t i = 0; i < outcome->count && i < OUTCOME_OBJECTS; i++) {
        get_string(&in, outcome->objects[i].label, sizeof outcome->objects[i].label);
        outcome->objects[i].definition.presence = frame_get_u8(&in);
        outcome->objects[i].definition.hash = frame_get_u64(&in);
    }
    return !in.failed && outcome->count <= OUTCOME_OBJECTS;
}

static bool has_only_absent_objects(const struct outcome *outcome) {
    bool has = outcome->count > 0;
    for (size_t i = 0; i < outcome->count; i++) {
        has &= outcome->objects[i].definition.presence == OBJECT_IS_ABSENT;
    }
    return has;
}

static bool has_same_object(const struct outcome *one, const struct outcome *other, size_t i) {
    return i < one->count && i < other->count && strcmp(one->objects[i].label, other->objects[i].label) == 0 &&
           one->objects[i].definition.presence != OBJECT_IS_UNREAD && other->objects[i].definition.presence != OBJECT_IS_UNREAD;
}

// NULL if the two do not differ in that object.
static const char *difference_in(const struct outcome *origin, const struct outcome *own, size_t i) {
    if (!has_same_object(origin, own, i)) {
        return NULL;
    }
    const struct definition there = origin->objects[i].definition;
    const struct definition here = own->objects[i].definition;
    if (there.presence != here.presence) {
        return here.presence == OBJECT_IS_ABSENT ? "is missing on this node" : "exists on this node, and not on the origin";
    }
    return here.presence == OBJECT_IS_PRESENT && origin->server == own->server && here.hash != there.hash
               ? "has another definition on this node" : NULL;
}

static const char *first_present(const struct outcome *outcome) {
    size_t i = 0;
    while (i < outcome->count && outcome->objects[i].definition.presence != OBJECT_IS_PRESENT) {
        i++;
    }
    return i < outcome->count ? outcome->objects[i].label : "its table";
}

// No account is temporary. If the origin has none of that name after such a statement, the text has not told which one it has changed.
static bool keeps_account(const struct outcome *outcome) {
    return outcome->count > 0 && strncmp(outcome->objects[0].label, "account ", strlen("account ")) == 0 &&
           strncasecmp(outcome->words, "DROP", strlen("DROP")) != 0;
}

// A node that could not drop what it never had is as the others are. So is one that lacks the temporary table of the origin's client.
static bool differs_in_error(const struct outcome *origin, const struct outcome *own) {
    return !origin->error != !own->error && !((origin->flags | own->flags) & OUTCOME_IGNORES_ERROR) &&
           (keeps_account(origin) || !(has_only_absent_objects(origin) && has_only_absent_objects(own)));
}

bool ddl_outcome_differs(struct bytes of_origin, struct bytes own_bytes, struct text *why) {
    struct outcome origin;
    struct outcome own;
    if (!decode(of_origin, &origin) || !decode(own_bytes, &own)) {
        return false;
    }
    if (!origin.error != !own.error && origin.flags & OUTCOME_OF_LOCAL_TABLES &&
        (own.flags & OUTCOME_OF_LOCAL_TABLES || has_only_absent_objects(&own))) {
        return false;
    }
    const char *difference = NULL;
    const char *label = NULL;
    for (size_t i = 0; !difference && i < own.count; i++) {
        difference = difference_in(&origin, &own, i);
        label = own.objects[i].label;
    }
    if (!difference && origin.server == own.server && own.rows.query != 0 && origin.rows.query == own.rows.query &&
        origin.rows.hash != own.rows.hash) {
        difference = "has other rows on this node";
        label = first_present(&own);
    }
    const bool has_other_error = differs_in_error(&origin, &own);
    if (!difference && !has_other_error) {
        return false;
    }
    text_format(why, "'%s' ", own.words);
    if (has_other_error) {
        text_format(why, "has failed %s with error %u, and has succeeded %s", own.error ? "here" : "on the origin",
                    own.error | origin.error, own.error ? "on the origin" : "here");
    } else {
        text_format(why, "has %s", own.error ? "failed" : "run");
    }
    if (difference) {
        text_format(why, ", and %s %s", label, difference);
    }
    return true;
}

bool ddl_outcome_has_failed(struct bytes bytes) {
    struct outcome outcome;
    return decode(bytes, &outcome) && outcome.error != 0;
}

// Two versions of a server can compare only what exists. A failure leaves a lone object as it was, or drops it. A database has many.
static bool is_told_by_presence(const struct outcome *outcome, size_t i) {
    return outcome->objects[i].definition.presence == OBJECT_IS_ABSENT ||
           (outcome->count == 1 && strncmp(outcome->objects[i].label, "database ", strlen("database ")) != 0);
}

bool ddl_outcome_has_no_effect(struct bytes of_origin, struct bytes before_bytes) {
    struct outcome origin;
    struct outcome before;
    if (!decode(of_origin, &origin) || !decode(before_bytes, &before) || origin.error == 0 || origin.flags & OUTCOME_OF_WRITE) {
        return false;
    }
    bool is_equal = origin.count == before.count;
    for (size_t i = 0; is_equal && i < before.count; i++) {
        is_equal = has_same_object(&origin, &before, i) && !difference_in(&origin, &before, i) &&
                   (origin.server == before.server || is_told_by_presence(&before, i));
    }
    return is_equal;
}
