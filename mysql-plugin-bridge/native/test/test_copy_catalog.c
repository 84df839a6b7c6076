// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// The catalog by which a copy is compared, and the gate at which DDL waits for a copy.
#include "base/frames.h"
#include "base/park.h"
#include "base/whole_file.h"
#include "mariadb/file_catalog.h"
#include "mock_server.h"
#include "order/ddl_gate.h"

#include <sys/stat.h>

static const uint32_t WHOLE = WSREP_FLAG_TRX_START | WSREP_FLAG_TRX_END;
static char data[] = "/tmp/carillon-catalog-XXXXXX";
static char shop[sizeof data + 8];
static char system_database[sizeof data + 8];

// NULL removes the file.
static void put(const char *name, const char *content) { CHECK(whole_file_replace(shop, name, content)); }

static bool has_verdict(int64_t earliest, enum file_catalog_verdict verdict, const char *reason) {
    struct text why = {0};
    const bool is_so = file_catalog_compare(data, (wsrep_gtid_t){.seqno = earliest}, &why) == verdict &&
                       strcmp(why.length ? why.at : "", reason) == 0;
    text_free(&why);
    return is_so;
}

static void a_copy_must_have_each_object_as_it_was_and_no_other(void) {
    put("t.frm", "one");
    put("t#P#p0.ibd", "rows");
    put("orphan.ibd", "rows");
    put("#sql-alter-1.frm", "half");
    CHECK(has_verdict(0, FILE_CATALOG_ABSENT, ""));
    CHECK(file_catalog_store(data, (wsrep_gtid_t){{.data = {1}}, 7}, false) && has_verdict(7, FILE_CATALOG_ABSENT, ""));
    CHECK(file_catalog_store(data, (wsrep_gtid_t){.seqno = 7}, true));
    put("t#P#p0.ibd", "other rows");
    put("orphan.ibd", NULL);
    put("#sql-alter-1.frm", NULL);
    put("db.opt", "");
    CHECK(has_verdict(7, FILE_CATALOG_EQUAL, ""));
    CHECK(has_verdict(8, FILE_CATALOG_ABSENT, ""));
    put("t.frm", "two");
    CHECK(has_verdict(7, FILE_CATALOG_DIFFERS, "it differs in shop/t.frm"));
    put("t.frm", "one");
    put("u.TRG", "trigger");
    CHECK(has_verdict(7, FILE_CATALOG_DIFFERS, "it has the additional shop/u.TRG"));
    put("t#P#p0.ibd", NULL);
    CHECK(has_verdict(7, FILE_CATALOG_DIFFERS, "it lacks shop/t#P#p0.ibd, which is the first of 2 differences"));
    put("t.frm", NULL);
    put("u.TRG", NULL);
    put("db.opt", NULL);
    file_catalog_remove(data);
}

static bool commits(struct node *n, int64_t seqno, int64_t patience) {
    return monitor_wait(&provider_of(&n->s.w)->apply, &(struct waiter){0}, seqno, now_ns() + patience) == MONITOR_ENTERED;
}

static void ddl_waits_at_the_gate_until_the_base_ends_or_its_notice_lapses(void) {
    struct node *n = node_begin("", 2);
    server_await_synced(&n->s, 1);
    CHECK(n->s.w.options_set(&n->s.w, "carillon.hold=base-without-ddl 60000") == WSREP_OK);
    fake_write_set(&n->f, 101, WHOLE, true, 1, "a", 1);
    fake_write_set(&n->f, 102, WHOLE | WSREP_FLAG_ISOLATION, true, 2, "b", 1);
    CHECK(commits(n, 102, 5 * SECOND) && !commits(n, 103, 50 * MS) && ddl_gate_last_ddl(provider_of(&n->s.w)) == 101);
    CHECK(n->s.w.pause(&n->s.w) == 102 && n->s.w.resume(&n->s.w) == WSREP_OK);
    CHECK(n->s.w.options_set(&n->s.w, "carillon.hold=base-without-ddl 20") == WSREP_OK);
    CHECK(commits(n, 103, 5 * SECOND) && ddl_gate_last_ddl(provider_of(&n->s.w)) == 103);
    node_end(n);
}

int main(void) {
    CHECK(mkdtemp(data) != NULL);
    snprintf(shop, sizeof shop, "%s/shop", data);
    snprintf(system_database, sizeof system_database, "%s/mysql", data);
    CHECK(mkdir(shop, 0700) == 0 && mkdir(system_database, 0700) == 0);
    a_copy_must_have_each_object_as_it_was_and_no_other();
    CHECK(rmdir(shop) == 0 && rmdir(system_database) == 0 && rmdir(data) == 0);
    ddl_waits_at_the_gate_until_the_base_ends_or_its_notice_lapses();
    puts("copy_catalog: ok");
    return 0;
}
