// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "lock_functions.h"

#include "base/park.h"
#include "base/protections.h"
#include "mariadb/vtable.h"
#include "named_locks.h"
#include "session/session.h"
#include "write_set/write_set.h"

#include <string.h>

enum { ITEM_WORDS = 128, METHODS_MAX = 1024, HEAD_WORDS = 2, NAME_BYTES_MAX = 1024 };
// IS_USED_LOCK gives this for a client of another node. Its own number could be the caller's, or that of some session here.
enum { OTHER_NODES_CLIENT = INT32_MAX };
enum function { GET_LOCK, RELEASE_LOCK, RELEASE_ALL_LOCKS, IS_FREE_LOCK, IS_USED_LOCK, FUNCTIONS };

// The beginning of the server's class Item, which is an expression.
struct item {
    void *const *methods;
};

static long long (*own[FUNCTIONS])(struct item *);
static size_t arguments_word, null_offset, method_count;
static int text_method, real_method, integer_method;

// An argument must be computed only once, and by the server. So for that moment it gets methods that tell its value.
struct spy {
    void *head[HEAD_WORDS];
    void *methods[METHODS_MAX];
    struct item *item;
    void *const *own_methods;
    void *text; // a String of the server; NULL for NULL
    double number;
};

static struct spy *end_spying(struct item *item) {
    struct spy *spy = (struct spy *)((char *)item->methods - offsetof(struct spy, methods));
    item->methods = spy->own_methods;
    return spy;
}

static void *spy_text(struct item *item, void *room) {
    struct spy *spy = end_spying(item);
    return spy->text = ((void *(*)(struct item *, void *))item->methods[text_method])(item, room);
}

static double spy_real(struct item *item) {
    struct spy *spy = end_spying(item);
    return spy->number = ((double (*)(struct item *))item->methods[real_method])(item);
}

static long long spy_integer(struct item *item) {
    struct spy *spy = end_spying(item);
    const long long value = ((long long (*)(struct item *))item->methods[integer_method])(item);
    spy->number = (double)value;
    return value;
}

static void spy_begin(struct spy *spy, struct item *function, int argument) {
    spy->item = ((struct item ***)function)[arguments_word][argument];
    spy->own_methods = spy->item->methods;
    spy->text = NULL;
    spy->number = 0;
    memcpy(spy->head, spy->own_methods - HEAD_WORDS, sizeof spy->head);
    memcpy(spy->methods, spy->own_methods, method_count * sizeof *spy->methods);
    spy->methods[text_method] = (void *)spy_text;
    spy->methods[real_method] = (void *)spy_real;
    spy->methods[integer_method] = (void *)spy_integer;
    spy->item->methods = spy->methods;
}

// A call of one of the functions, after the server's own has answered.
struct call_of_function {
    struct provider *provider; // NULL: the server's answer stands
    void *session;
    void *text;
    uint64_t name;
    long long answer;
};

static bool *is_null(struct item *function) { return (bool *)function + null_offset; }

static struct call_of_function call_own(enum function which, struct item *function) {
    struct call_of_function call = {.provider = client_provider, .session = client_session()};
    struct spy name;
    spy_begin(&name, function, 0);
    call.answer = own[which](function);
    name.item->methods = name.own_methods;
    struct text spelled = {0};
    if (call.provider && name.text) {
        client_server->add_lock_name(name.text, &spelled);
    }
    call.text = name.text;
    call.name = ws_hash_key(&(wsrep_buf_t){spelled.at, spelled.length < NAME_BYTES_MAX ? spelled.length : NAME_BYTES_MAX}, 1);
    call.provider = spelled.length > 0 ? call.provider : NULL;
    text_free(&spelled);
    return call;
}

static bool asks_group(const struct call_of_function *call) {
    return call->provider && call->provider->session->knows_locks && client_server->kind_of(call->session) == RUN_BY_CLIENT;
}

static long long fail(const struct call_of_function *call, struct item *function, enum wait_end end) {
    client_server->fail(call->session, end);
    *is_null(function) = true;
    return 0;
}

struct constant {
    struct item item;
    void *text;
};

static void *text_of_constant(const struct constant *constant) { return constant->text; }

static void release_servers_lock(void *text) {
    void *methods[METHODS_MAX] = {0};
    methods[text_method] = (void *)text_of_constant;
    struct constant name = {{methods}, text};
    void *function[ITEM_WORDS] = {0};
    function[arguments_word] = &(struct constant *){&name};
    own[RELEASE_LOCK]((struct item *)function);
}

// MySQL waits without a limit for a negative timeout.
static long long get_lock(struct item *function) {
    const int64_t began = now_ns();
    struct spy timeout;
    spy_begin(&timeout, function, 1);
    const struct call_of_function call = call_own(GET_LOCK, function);
    timeout.item->methods = timeout.own_methods;
    if (call.answer != 1 || !asks_group(&call)) {
        return call.answer;
    }
    const int64_t deadline = timeout.number >= 0 && timeout.number < INT32_MAX ? began + (int64_t)(timeout.number * SECOND) : PARK_FOREVER;
    const enum wait_end end = named_lock_take(call.provider, call.session, call.name, deadline);
    if (end == WAIT_OVER) {
        return 1;
    }
    release_servers_lock(call.text);
    return end == WAIT_TIMED_OUT ? 0 : fail(&call, function, end);
}

static enum wait_end look(const struct call_of_function *call) {
    return asks_group(call) ? named_lock_look(call->provider, call->session, call->name) : WAIT_OVER;
}

// The server says NULL for a lock that nobody has, and 0 for that of another session.
static long long release_lock(struct item *function) {
    const struct call_of_function call = call_own(RELEASE_LOCK, function);
    if (call.provider && call.answer == 1) {
        named_lock_release(call.session, call.name);
    } else if (*is_null(function) && look(&call) == WAIT_TIMED_OUT) {
        *is_null(function) = false;
    }
    return call.answer;
}

static long long release_all_locks(struct item *function) {
    const long long count = own[RELEASE_ALL_LOCKS](function);
    named_locks_release_all(client_session());
    return count;
}

static long long is_free_lock(struct item *function) {
    const struct call_of_function call = call_own(IS_FREE_LOCK, function);
    const enum wait_end end = call.answer == 1 ? look(&call) : WAIT_OVER;
    return end == WAIT_OVER ? call.answer : end == WAIT_TIMED_OUT ? 0 : fail(&call, function, end);
}

static long long is_used_lock(struct item *function) {
    const struct call_of_function call = call_own(IS_USED_LOCK, function);
    const enum wait_end end = *is_null(function) ? look(&call) : WAIT_OVER;
    if (end == WAIT_TIMED_OUT) {
        *is_null(function) = false;
        return OTHER_NODES_CLIENT;
    }
    return end == WAIT_OVER ? call.answer : fail(&call, function, end);
}

static const struct item *asked;

static void *tell_who_is_asked(const struct item *item) {
    asked = item;
    return NULL;
}

// ASCII() asks its argument for a text, and is NULL if it gets none. Each word of the decoy leads to another argument.
static bool learn_layout(void) {
    long long (*ascii)(void *function) = symbol_address(SYMBOL_ASCII_FUNCTION);
    void *methods[METHODS_MAX] = {0};
    methods[text_method] = (void *)tell_who_is_asked;
    struct item arguments[ITEM_WORDS];
    const struct item *lists[ITEM_WORDS];
    void *function[ITEM_WORDS];
    for (size_t i = 0; i < ITEM_WORDS; i++) {
        arguments[i].methods = methods;
        lists[i] = &arguments[i];
        function[i] = &lists[i];
    }
    ascii(function);
    arguments_word = ((uintptr_t)asked - (uintptr_t)arguments) / sizeof *arguments;
    if (arguments_word >= ITEM_WORDS) {
        return false;
    }
    memset(function, 0, sizeof function);
    function[arguments_word] = &lists[arguments_word];
    ascii(function);
    function[arguments_word] = NULL;
    const char *flag = memchr(function, true, sizeof function);
    null_offset = flag ? (size_t)(flag - (char *)function) : 0;
    return flag != NULL;
}

void lock_functions_install(void) {
    static const struct {
        enum symbol table, function;
        void *stand_in;
    } hooks[FUNCTIONS] = {[GET_LOCK] = {SYMBOL_GET_LOCK_VTABLE, SYMBOL_GET_LOCK, get_lock},
                          [RELEASE_LOCK] = {SYMBOL_RELEASE_LOCK_VTABLE, SYMBOL_RELEASE_LOCK, release_lock},
                          [RELEASE_ALL_LOCKS] = {SYMBOL_RELEASE_ALL_LOCKS_VTABLE, SYMBOL_RELEASE_ALL_LOCKS, release_all_locks},
                          [IS_FREE_LOCK] = {SYMBOL_IS_FREE_LOCK_VTABLE, SYMBOL_IS_FREE_LOCK, is_free_lock},
                          [IS_USED_LOCK] = {SYMBOL_IS_USED_LOCK_VTABLE, SYMBOL_IS_USED_LOCK, is_used_lock}};
    static atomic_flag is_installed = ATOMIC_FLAG_INIT;
    const enum protection protection = has_plugin() ? PROTECTION_MYSQL_NAMED_LOCKS : PROTECTION_NAMED_LOCKS;
    if (!client_provider || protection_is_off(protection) || atomic_flag_test_and_set(&is_installed)) {
        return;
    }
    method_count = symbol_size(SYMBOL_GET_LOCK_VTABLE) / sizeof(void *) - HEAD_WORDS;
    text_method = vtable_index(SYMBOL_GET_LOCK_VTABLE, SYMBOL_INTEGER_FUNCTION_AS_TEXT);
    real_method = vtable_index(SYMBOL_GET_LOCK_VTABLE, SYMBOL_INTEGER_FUNCTION_AS_REAL);
    integer_method = vtable_index(SYMBOL_GET_LOCK_VTABLE, SYMBOL_GET_LOCK);
    bool works = method_count <= METHODS_MAX && text_method >= 0 && real_method >= 0 && integer_method >= 0 && learn_layout();
    for (int which = 0; which < FUNCTIONS; which++) {
        works = works && symbol_bind(&own[which], hooks[which].function);
    }
    for (int which = FUNCTIONS - 1; which >= 0; which--) { // no lock is taken that could not be released
        works = works && vtable_replace(hooks[which].table, hooks[which].function, hooks[which].stand_in);
    }
    protection_set(protection, works);
}
