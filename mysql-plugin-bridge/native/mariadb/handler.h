// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The handlers by which both kinds of server read and write InnoDB's tables.
#ifndef CARILLON_HANDLER_H
#define CARILLON_HANDLER_H

// The beginning of the server's class handler.
struct handler {
    void *const *methods;
    const void *share; // all handlers of a table have the same
    void *const *table;
};

// The methods of the class for InnoDB's tables, and of the one for partitioned tables. NULL: the server runs without that engine. Call them
// in a thread that has a session, when the engines are open.
void *const *handler_methods_of_innodb(void);
void *const *handler_methods_of_partitions(void);

#endif
