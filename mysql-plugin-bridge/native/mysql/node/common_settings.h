// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Some global settings go into the values of expressions in a way that no applier can imitate, so all nodes need the same ones. The nodes
// tell each other theirs. While these differ, strict mode refuses the writes that depend on them.
//
// A node that has the defaults says nothing until it hears of other values. So most clusters send nothing, and arbitrators and nodes of
// earlier releases, which never speak, count as agreeing.
#ifndef CARILLON_MYSQL_COMMON_SETTINGS_H
#define CARILLON_MYSQL_COMMON_SETTINGS_H

#include "base/wsrep_abi.h"
#include "write_set/binlog.h"

// The numbers are part of the announcements.
enum common_setting {
    COMMON_DIVISION_DIGITS,
    COMMON_LOCALE,
    COMMON_SUBTRACTION,
    COMMON_BACKSLASHES,
    COMMON_TIME_ZONE,
    COMMON_SYSTEM_TIME_ZONE,
    COMMON_MODES_OF_VALUES,
    COMMON_ENCRYPTION_MODE,
    COMMON_SETTINGS
};

// A bit for each setting that has changed here. It stays until this node has applied what came before, and the others could answer.
unsigned common_settings_changes(void);
// Those bits, and one for each setting in which a node differs from this one.
unsigned common_settings_differences(void);
// Of the settings with which the server opens a table, those for which the fields of an annotation name another value than the global one.
unsigned common_settings_unlike_annotation(const struct text *fields);
// The settings that stand for these bits of enum server_variable.
unsigned common_settings_of_variables(unsigned variables);
// For a statement that depends on these settings. `subject` says what does. False: the client has its error.
bool common_settings_allow(unsigned concerned, const char *subject);

// Call it once a second. It announces this node's values if another node may lack them.
void common_settings_keep(void);
// For appliers. Tells whether the write set is such an announcement.
bool common_settings_hear(struct bytes events, const wsrep_uuid_t *origin);
void common_settings_view(const wsrep_view_info_t *view);

#endif
