// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "innodb_locks.h"

#include "base/text.h"
#include "local_query.h"

#include <stdlib.h>

// All transactions that have written nothing have the id 0, so those among them that hold no lock are left out.
#define HOLDERS                                                                                                                            \
    "SELECT GROUP_CONCAT(DISTINCT holder.trx_mysql_thread_id SEPARATOR ' ') FROM information_schema.innodb_lock_waits "                    \
    "JOIN information_schema.innodb_trx waiter ON waiter.trx_id = requesting_trx_id AND waiter.trx_requested_lock_id = requested_lock_id " \
    "JOIN information_schema.innodb_trx holder ON holder.trx_id = blocking_trx_id AND holder.trx_lock_structs > 0 "                        \
    "WHERE waiter.trx_mysql_thread_id = %llu AND holder.trx_mysql_thread_id NOT IN (0, waiter.trx_mysql_thread_id)"

int innodb_lock_holders(uint64_t waiter, uint64_t *holders, int max) {
    struct text query = {0};
    struct text answer = {0};
    text_format(&query, HOLDERS, (unsigned long long)waiter);
    int count = 0;
    if (!query.failed && local_query_is_possible() && local_query(query.at, &answer) && !answer.failed && answer.length > 0) {
        for (char *at = answer.at; count < max && (holders[count] = strtoull(at, &at, 10)) != 0;) {
            count++;
        }
    }
    text_free(&query);
    text_free(&answer);
    return count;
}
