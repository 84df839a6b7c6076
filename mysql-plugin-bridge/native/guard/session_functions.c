// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "session_functions.h"

#include "client_statement.h"
#include "mariadb/server_classes.h"
#include "notes.h"
#include "server.h"
#include "sql/statement.h"

#include <string.h>

typedef bool preparation(void *item, void *session, void *place);

static struct {
    preparation *prepare_user, *prepare_account;
    bool (*set_name)(void *item, const char *user, const char *host);
    const char *(*user)(void *session);
    const char *(*host)(void *session);
    const char *(*address)(void *session);
} server;

static _Thread_local struct {
    bool is_on;
    char user[NAME_BYTES], host[NAME_BYTES], account[NAME_BYTES], account_host[NAME_BYTES];
} client;

// The server prepares both anew for each statement that uses the table.
static bool prepare_user(void *item, void *session, void *place) {
    return server.prepare_user(item, session, place) || (client.is_on && server.set_name(item, client.user, client.host));
}

static bool prepare_account(void *item, void *session, void *place) {
    return server.prepare_account(item, session, place) || (client.is_on && server.set_name(item, client.account, client.account_host));
}

bool session_functions_install(void) {
    return symbol_bind(&server.set_name, SYMBOL_USER_ITEM_INIT) &&
           symbol_bind(&server.user, SYMBOL_THD_USER_NAME) && symbol_bind(&server.host, SYMBOL_THD_CLIENT_HOST) &&
           symbol_bind(&server.address, SYMBOL_THD_CLIENT_IP) &&
           server_class_replace("Item_func_user", SYMBOL_USER_ITEM_FIX, &server.prepare_user, (void *)prepare_user) &&
           server_class_replace("Item_func_current_user", SYMBOL_CURRENT_USER_ITEM_FIX, &server.prepare_account, (void *)prepare_account);
}

static void add_note(struct text *notes, const char *note, const char *name) {
    notes_add_name(notes, note, name, name ? strlen(name) : 0);
}

// Within a stored program the server tells of its definer.
bool session_functions_add_notes(void *session, const struct statement *statement, struct text *notes) {
    add_note(notes, "client", server.user(session));
    add_note(notes, "client_host", server.host(session) ? server.host(session) : server.address(session));
    add_note(notes, "account", mariadb.user(session, &(size_t){0}));
    add_note(notes, "account_host", mariadb.host(session, &(size_t){0}));
    return client_statement_is_of_client(session) || !statement_has_pair(statement, "USER ", "( ");
}

void session_functions_begin(const struct query_event *found) {
    client.is_on = notes_read_name(found, "client", client.user) && notes_read_name(found, "client_host", client.host) &&
                   notes_read_name(found, "account", client.account) && notes_read_name(found, "account_host", client.account_host);
}

void session_functions_end(void) { client.is_on = false; }
