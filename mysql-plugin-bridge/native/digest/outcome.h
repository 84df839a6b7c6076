// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// What a statement did on one node, in the form in which it travels (docs/internals/formats.md), and how two nodes' outcomes compare.
#ifndef CARILLON_DIGEST_OUTCOME_H
#define CARILLON_DIGEST_OUTCOME_H

#include "base/text.h"
#include "write_set/binlog.h"

// The last of these objects also stands for all further ones.
enum { OUTCOME_OBJECTS = 24, OUTCOME_LABEL_BYTES = 128, OUTCOME_WORDS_BYTES = 160 };

enum {
    OUTCOME_IGNORES_ERROR = 1,   // the statement changes no data, or the error is not known, or the node may have run it twice
    OUTCOME_OF_LOCAL_TABLES = 2, // each node has its own rows in them, so the statement may rightly fail on some nodes
    OUTCOME_OF_WRITE = 4         // it may have changed rows although it has failed
};

// An object is unread if a client's lock was in the way. It then equals anything, and is left to the scrub.
enum presence { OBJECT_IS_UNREAD, OBJECT_IS_ABSENT, OBJECT_IS_PRESENT };

struct definition {
    enum presence presence;
    uint64_t hash;
};

struct rows_digest {
    uint64_t query; // the hash of the query that has read them; 0: none has
    uint64_t hash;
};

struct outcome {
    unsigned flags;
    uint32_t error;  // numbers may differ between healthy nodes, so only failure and success are compared
    uint32_t server; // its kind and version. Only equal servers show equal objects alike
    char words[OUTCOME_WORDS_BYTES]; // the beginning of the statement
    struct rows_digest rows;         // of the first object that is present
    size_t count;
    struct outcome_object {
        char label[OUTCOME_LABEL_BYTES];
        struct definition definition;
    } objects[OUTCOME_OBJECTS];
};

static inline struct bytes outcome_bytes(const struct text *text) {
    return (struct bytes){(const uint8_t *)text->at, text->failed ? 0 : text->length};
}

void outcome_add_object(struct outcome *outcome, const char *label, struct definition definition);
void outcome_encode(const struct outcome *outcome, struct text *bytes);
// What is not comparable does not differ. `why` gets the statement and the object.
bool ddl_outcome_differs(struct bytes of_origin, struct bytes own, struct text *why);
bool ddl_outcome_has_failed(struct bytes outcome);
// Whether the statement has failed on its origin, and has left all there as `before` has it on a node that has yet to run it.
bool ddl_outcome_has_no_effect(struct bytes of_origin, struct bytes before);

#endif
