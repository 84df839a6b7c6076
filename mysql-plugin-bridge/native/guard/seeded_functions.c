// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "seeded_functions.h"

#include "mariadb/server_classes.h"
#include "mariadb/vtable.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>

enum function { UUID, SYS_GUID, UUID_V4, UUID_V7, RANDOM_BYTES, UUID_SHORT, RAND, FUNCTIONS };
enum { UUID_BYTES = 16, UUID_DIGITS = 32, UUID_TEXT_BYTES = 36, BLOCK_BYTES = 32, DOUBLE_BITS = 53, MICROSECONDS = 1000000 };
// The places in a UUID, and its marks, are those of RFC 9562.
enum { VERSION_AT = 6, VARIANT_AT = 8, NODE_AT = 10, VARIANT = 0x80, VARIANT_MASK = 0xC0, MULTICAST = 1 };
enum { TICKS_IN_MICROSECOND = 10, V7_STEPS_IN_MICROSECOND = 4, V7_STEPS_IN_MILLISECOND = 4000, SHORT_SECONDS_SHIFT = 24 };
#define TICKS_BEFORE_1970 UINT64_C(122192928000000000)

// The beginnings of the server's Binary_string and String.
struct server_bytes {
    unsigned char *at;
    uint32_t length;
};

struct server_text {
    const void *charset;
    struct server_bytes bytes;
};

static struct item_class {
    const char *name;
    bool is_of_later_series;
    void *const *methods;
    struct server_text *(*text)(void *item, struct server_text *room);
    bool (*native)(void *item, void *session, struct server_bytes *to);
} classes[FUNCTIONS] = {
    [UUID] = {.name = "Item_func_uuid"},
    [SYS_GUID] = {.name = "Item_func_sys_guid"},
    [UUID_V4] = {.name = "Item_func_uuid_v4", .is_of_later_series = true},
    [UUID_V7] = {.name = "Item_func_uuid_v7", .is_of_later_series = true},
    [RANDOM_BYTES] = {.name = "Item_func_random_bytes"},
    [UUID_SHORT] = {.name = "Item_func_uuid_short"},
    [RAND] = {.name = "Item_func_rand"},
};

static struct {
    void (*sha256)(unsigned char *digest, const char *text, size_t length);
    long long (*uuid_short)(void *item);
    double (*rand)(void *item);
} server;

static _Thread_local struct seeding {
    bool is_on;
    struct seed seed;
    uint64_t calls[FUNCTIONS];
    uint64_t (*next_number)(void *context);
    void *context;
} seeding;

// Applications use such values as secrets, so one must not tell the others.
static void draw(enum function function, uint64_t call, unsigned char *to, size_t length) {
    for (size_t done = 0; done < length; done += BLOCK_BYTES) {
        char text[4 * SEED_DIGITS];
        unsigned char block[BLOCK_BYTES];
        const int count = snprintf(text, sizeof text, "%s %d %llu %zu", seeding.seed.digits, function, (unsigned long long)call, done);
        server.sha256(block, text, (size_t)count);
        memcpy(to + done, block, length - done < BLOCK_BYTES ? length - done : BLOCK_BYTES);
    }
}

static void put_big_endian(unsigned char *to, uint64_t number, int bytes) {
    for (int i = bytes - 1; i >= 0; i--, number >>= CHAR_BIT) {
        to[i] = (unsigned char)number;
    }
}

// Version 1 gets a random node with the mark that no network card has, so it meets no value that a server has made.
static void make_uuid(enum function function, unsigned char uuid[UUID_BYTES]) {
    const uint64_t call = seeding.calls[function]++;
    const int version = function == UUID_V4 ? 4 : function == UUID_V7 ? 7 : 1;
    draw(function, version == 1 ? 0 : call, uuid, UUID_BYTES);
    if (version == 1) {
        const uint64_t ticks = TICKS_BEFORE_1970 + seeding.seed.microseconds * TICKS_IN_MICROSECOND + call;
        put_big_endian(uuid, ticks, 4);
        put_big_endian(uuid + 4, ticks >> 32, 2);
        put_big_endian(uuid + VERSION_AT, ticks >> 48, 2);
        uuid[NODE_AT] |= MULTICAST;
    } else if (version == 7) {
        const uint64_t steps = seeding.seed.microseconds * V7_STEPS_IN_MICROSECOND + call;
        put_big_endian(uuid, steps / V7_STEPS_IN_MILLISECOND, VERSION_AT);
        put_big_endian(uuid + VERSION_AT, steps % V7_STEPS_IN_MILLISECOND, 2);
    }
    uuid[VERSION_AT] = (unsigned char)(version << 4 | (uuid[VERSION_AT] & 0x0F));
    uuid[VARIANT_AT] = (unsigned char)(VARIANT | (uuid[VARIANT_AT] & ~VARIANT_MASK));
}

// The dashes stay where the server has put them.
static void overwrite_digits(enum function function, struct server_bytes text) {
    unsigned char uuid[UUID_BYTES];
    make_uuid(function, uuid);
    for (size_t at = 0, digit = 0; at < text.length && digit < UUID_DIGITS; at++) {
        if (text.at[at] != '-') {
            text.at[at] = (unsigned char)"0123456789abcdef"[digit % 2 ? uuid[digit / 2] & 0x0F : uuid[digit / 2] >> 4];
            digit++;
        }
    }
}

static enum function function_of(const void *item) {
    enum function function = UUID;
    while (function < RANDOM_BYTES && classes[function].methods != *(void *const *const *)item) {
        function++;
    }
    return function;
}

// The server's own method runs first, and so makes room for the value.
static struct server_text *give_text(void *item, struct server_text *room) {
    const enum function function = function_of(item);
    struct server_text *text = classes[function].text(item, room);
    if (seeding.is_on && text && function == RANDOM_BYTES) {
        draw(function, seeding.calls[function]++, text->bytes.at, text->bytes.length);
    } else if (seeding.is_on && text && text->bytes.length <= UUID_TEXT_BYTES) {
        overwrite_digits(function, text->bytes);
    }
    return text;
}

static bool give_native(void *item, void *session, struct server_bytes *to) {
    const enum function function = function_of(item);
    const bool is_null = classes[function].native(item, session, to);
    if (seeding.is_on && !is_null && to->length == UUID_BYTES) {
        make_uuid(function, to->at);
    }
    return is_null;
}

// The top byte is 0, which is no server's number. No copy of a table draws values as fast as this clock counts.
static long long give_short_uuid(void *item) {
    if (seeding.next_number) {
        return (long long)seeding.next_number(seeding.context);
    }
    if (!seeding.is_on) {
        return server.uuid_short(item);
    }
    const uint64_t time = seeding.seed.microseconds;
    const uint64_t first = (time / MICROSECONDS << SHORT_SECONDS_SHIFT) + (time % MICROSECONDS << SHORT_SECONDS_SHIFT) / MICROSECONDS;
    const uint64_t value = first + seeding.calls[UUID_SHORT]++;
    return (long long)value;
}

static double give_rand(void *item) {
    if (!seeding.is_on || !seeding.seed.covers_rand) {
        return server.rand(item);
    }
    uint64_t bits;
    draw(RAND, seeding.calls[RAND]++, (unsigned char *)&bits, sizeof bits);
    return (double)(bits >> (sizeof bits * CHAR_BIT - DOUBLE_BITS)) / (double)(UINT64_C(1) << DOUBLE_BITS);
}

// A method has the same place in all classes of items.
static bool stand_in_for_texts(void) {
    const int text_index = server_class_index(classes[RANDOM_BYTES].name, SYMBOL_RANDOM_BYTES_TEXT);
    const int native_index = server_class_index("Item_field", SYMBOL_FIELD_ITEM_NATIVE);
    bool works = text_index >= 0 && native_index >= 0;
    for (struct item_class *class = classes; works && class <= &classes[RANDOM_BYTES]; class++) {
        class->methods = server_class_methods(class->name);
        if (!class->methods) {
            works = class->is_of_later_series;
            continue;
        }
        memcpy(&class->text, class->methods + text_index, sizeof class->text);
        memcpy(&class->native, class->methods + native_index, sizeof class->native);
        const bool has_type_uuid = class != &classes[SYS_GUID] && class != &classes[RANDOM_BYTES];
        works = vtable_put(class->methods + text_index, (void *)give_text) &&
                (!has_type_uuid || vtable_put(class->methods + native_index, (void *)give_native));
    }
    return works;
}

static bool stand_in(enum function function, enum symbol method, void *original, void *instead) {
    return server_class_replace(classes[function].name, method, original, instead);
}

bool seeded_functions_install(void) {
    return symbol_bind(&server.sha256, SYMBOL_MY_SHA256) && stand_in_for_texts() &&
           stand_in(UUID_SHORT, SYMBOL_UUID_SHORT_VALUE, &server.uuid_short, (void *)give_short_uuid) &&
           stand_in(RAND, SYMBOL_RAND_VALUE, &server.rand, (void *)give_rand);
}

void seeded_functions_begin(const struct seed *seed) { seeding = (struct seeding){.is_on = true, .seed = *seed}; }

void seeded_functions_begin_numbers(uint64_t (*next)(void *context), void *context) {
    seeding = (struct seeding){.next_number = next, .context = context};
}

void seeded_functions_end(void) { seeding = (struct seeding){0}; }
