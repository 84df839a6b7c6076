// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Options as a server of series 11 asks for them, which makes a system variable of each: with Galera's names and types, so that what sets
// them there sets them here.
#include "parameters.h"

#include "base/provider.h"
#include "base/text.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum {
    TEXT = 0,
    BOOL = WSREP_PARAM_BOOL,
    INTEGER = WSREP_PARAM_INTEGER,
    DOUBLE = WSREP_PARAM_DOUBLE, // durations, too, in seconds
    FIXED = WSREP_PARAM_READONLY,
    OLD = WSREP_PARAM_DEPRECATED
};

struct typed {
    const char *name;
    int flags;
};

static const struct typed galeras[] = {
    {"base_dir", TEXT | FIXED},
    {"base_host", TEXT | FIXED},
    {"base_port", INTEGER | FIXED},
    {HOLD_OPTION, TEXT}, // the only one that Galera lacks: such a server has no other way to pass the request on
    {"cert.log_conflicts", BOOL},
    {"cert.optimistic_pa", BOOL},
    {"debug", BOOL},
    {"evs.auto_evict", BOOL | FIXED},
    {"evs.causal_keepalive_period", DOUBLE},
    {"evs.debug_log_mask", TEXT},
    {"evs.delay_margin", DOUBLE},
    {"evs.delayed_keep_period", DOUBLE},
    {"evs.evict", TEXT},
    {"evs.inactive_check_period", DOUBLE},
    {"evs.inactive_timeout", DOUBLE},
    {"evs.info_log_mask", TEXT},
    {"evs.install_timeout", DOUBLE},
    {"evs.join_retrans_period", DOUBLE},
    {"evs.keepalive_period", DOUBLE},
    {"evs.max_install_timeouts", INTEGER},
    {"evs.send_window", INTEGER},
    {"evs.stats_report_period", DOUBLE},
    {"evs.suspect_timeout", DOUBLE},
    {"evs.use_aggregate", BOOL},
    {"evs.user_send_window", INTEGER},
    {"evs.version", TEXT | FIXED},
    {"evs.view_forget_timeout", DOUBLE | FIXED},
    {"gcache.dir", TEXT | FIXED},
    {"gcache.keep_pages_size", INTEGER},
    {"gcache.mem_size", INTEGER},
    {"gcache.name", TEXT | FIXED},
    {"gcache.page_size", INTEGER},
    {"gcache.recover", BOOL | FIXED},
    {"gcache.size", INTEGER | FIXED},
    {"gcomm.thread_prio", TEXT},
    {"gcs.check_appl_proto", BOOL}, // from 26.4.24 on
    {"gcs.fc_debug", INTEGER},
    {"gcs.fc_factor", DOUBLE},
    {"gcs.fc_limit", INTEGER},
    {"gcs.fc_master_slave", BOOL | OLD},
    {"gcs.fc_single_primary", BOOL | FIXED},
    {"gcs.max_packet_size", INTEGER},
    {"gcs.max_throttle", DOUBLE},
    {"gcs.recv_q_hard_limit", INTEGER},
    {"gcs.recv_q_soft_limit", DOUBLE},
    {"gcs.stateless", BOOL | FIXED},
    {"gcs.sync_donor", BOOL},
    {"gcs.vote_policy", INTEGER | FIXED},
    {"gmcast.group", TEXT | FIXED},
    {"gmcast.listen_addr", TEXT | FIXED},
    {"gmcast.mcast_addr", TEXT | FIXED},
    {"gmcast.mcast_ttl", INTEGER | FIXED},
    {"gmcast.peer_addr", TEXT},
    {"gmcast.peer_timeout", DOUBLE | FIXED},
    {"gmcast.segment", INTEGER | FIXED},
    {"gmcast.time_wait", DOUBLE | FIXED},
    {"gmcast.version", TEXT | FIXED},
    {"ist.recv_addr", TEXT | FIXED},
    {"ist.recv_bind", TEXT | FIXED},
    {"pc.announce_timeout", DOUBLE | FIXED},
    {"pc.bootstrap", BOOL},
    {"pc.checksum", BOOL},
    {"pc.ignore_quorum", BOOL},
    {"pc.ignore_sb", BOOL},
    {"pc.linger", DOUBLE | FIXED},
    {"pc.npvo", BOOL},
    {"pc.recovery", BOOL | FIXED},
    {"pc.version", TEXT | FIXED},
    {"pc.wait_prim", BOOL | FIXED},
    {"pc.wait_prim_timeout", DOUBLE | FIXED},
    {"pc.weight", INTEGER},
    {"protonet.backend", TEXT | FIXED | OLD},
    {"protonet.version", TEXT | FIXED | OLD},
    {"repl.causal_read_timeout", DOUBLE},
    {"repl.commit_order", TEXT},
    {"repl.key_format", TEXT},
    {"repl.max_ws_size", INTEGER},
    {"repl.proto_max", TEXT},
    {"socket.checksum", INTEGER | FIXED},
    {"socket.dynamic", BOOL | FIXED},
    {"socket.recv_buf_size", TEXT},
    {"socket.send_buf_size", TEXT},
    {"socket.ssl", BOOL | FIXED},
    {"socket.ssl_ca", TEXT | FIXED},
    {"socket.ssl_cert", TEXT | FIXED},
    {"socket.ssl_cipher", TEXT | FIXED},
    {"socket.ssl_compression", BOOL | FIXED | OLD},
    {"socket.ssl_key", TEXT | FIXED},
    {"socket.ssl_password_file", TEXT | FIXED},
    {"socket.ssl_reload", BOOL},
};

enum { GALERAS = sizeof galeras / sizeof galeras[0] };

// Of a duration as options have it, or a plain number.
static double seconds_of(const char *text) {
    char *end;
    const double number = strtod(text, &end);
    const int64_t ns = *end ? options_duration(text) : 0;
    return !*end ? number : ns < 0 ? 0 : (double)ns / SECOND;
}

static int64_t integer_of(const char *text) {
    char *unit;
    const int64_t number = strtoll(text, &unit, 10);
    const char *found = *unit ? strchr("KMGT", toupper((unsigned char)*unit)) : NULL;
    return found ? number << 10 * (found - "KMGT" + 1) : number;
}

static bool bool_of(const char *text) {
    static const char *const yes[] = {"yes", "true", "1", "on", "y"};
    for (size_t i = 0; i < sizeof yes / sizeof yes[0]; i++) {
        if (strcasecmp(text, yes[i]) == 0) {
            return true;
        }
    }
    return false;
}

static wsrep_parameter parameter(const struct typed *option, const char *value) {
    wsrep_parameter it = {.flags = option->flags, .name = option->name, .value.as_string = value};
    if (option->flags & BOOL) {
        it.value.as_bool = bool_of(value);
    } else if (option->flags & INTEGER) {
        it.value.as_integer = integer_of(value);
    } else if (option->flags & DOUBLE) {
        it.value.as_double = seconds_of(value);
    }
    return it;
}

static void add_assignment(struct text *statement, const struct typed *option, const char *value) {
    text_format(statement, ", GLOBAL wsrep_provider_");
    for (const char *at = option->name; *at; at++) {
        text_format(statement, "%c", *at == '.' ? '_' : *at);
    }
    const wsrep_parameter it = parameter(option, value);
    if (option->flags & BOOL) {
        text_format(statement, " = %d", it.value.as_bool);
    } else if (option->flags & INTEGER) {
        text_format(statement, " = %lld", (long long)it.value.as_integer);
    } else if (option->flags & DOUBLE) {
        text_format(statement, " = %.9f", it.value.as_double);
    } else {
        text_format(statement, " = x'"); // whatever was typed stays text
        for (const char *at = value; *at; at++) {
            text_format(statement, "%02x", (unsigned char)*at);
        }
        text_format(statement, "'");
    }
}

void parameters_statement(struct text *statement, const char *changes) {
    // Any assignment makes the server read wsrep_provider_options anew, which lists the options without a variable, too.
    text_format(statement, "SET GLOBAL wsrep_provider_debug = @@global.wsrep_provider_debug");
    for (int i = 0; i < GALERAS; i++) {
        char *value = galeras[i].flags & FIXED ? NULL : options_find(changes, galeras[i].name);
        if (value) {
            add_assignment(statement, &galeras[i], value);
        }
        free(value);
    }
}

wsrep_status_t parameters_list(const char *text, wsrep_status_t (*cb)(const wsrep_parameter *, void *), void *ctx) {
    wsrep_status_t status = WSREP_OK;
    for (int i = 0; i < GALERAS && status == WSREP_OK; i++) {
        char *value = options_find(text, galeras[i].name);
        // Empty where it is not listed yet, which makes it zero, as with Galera.
        const wsrep_parameter it = parameter(&galeras[i], value ? value : "");
        status = cb(&it, ctx);
        free(value);
    }
    return status;
}
