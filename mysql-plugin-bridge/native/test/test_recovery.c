// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// Where the data of a server is that was told no position. This program exports what a server does, and with --wsrep-recover it is the
// server that opens the engines: it says what RECOVERS has, and writes its arguments to RECOVERS_TO.
#include "base/frames.h"
#include "mariadb/recovery.h"
#include "mariadb/recovery_server.h"
#include "mock_server.h"
#include "wsrep/lifecycle.h"

#include <signal.h>
#include <sys/stat.h>
#include <sys/wait.h>

#define GROUP "5aa7392b-71f2-45a1-9408-a57d06953386"
#define NONE "00000000-0000-0000-0000-000000000000"
#define SAID "2026-01-02 3:04:05 0 [Note] WSREP: Recovered position: "

struct xid {
    long format;
    long gtrid_length;
    long bqual_length;
    char data[128];
};

EXPORT uint8_t wsrep_recovery;
EXPORT uint32_t wsrep_gtid_server[2];
EXPORT const char *my_defaults_file;
EXPORT const char *my_defaults_extra_file;
EXPORT char mysql_real_data_home[SCRATCH_LENGTH];
EXPORT bool _Z15wsrep_before_SEv(void);
EXPORT bool _Z23wsrep_get_SE_checkpointR5xid_t(struct xid *xid);

uint8_t wsrep_recovery;
uint32_t wsrep_gtid_server[2];
const char *my_defaults_file = "/etc/relative.cnf";
const char *my_defaults_extra_file = "/etc/extra.cnf";
char mysql_real_data_home[SCRATCH_LENGTH];
static struct xid engines; // format 0: they are still closed
static char arguments[SCRATCH_LENGTH + 16];
static char said[1024];

bool _Z15wsrep_before_SEv(void) { return engines.format == 0; }

bool _Z23wsrep_get_SE_checkpointR5xid_t(struct xid *xid) {
    CHECK(engines.format != 0);
    *xid = engines;
    return true;
}

static int recover(int argc, char **argv) {
    FILE *file = fopen(getenv("RECOVERS_TO"), "w");
    for (int i = 1; file && i < argc; i++) {
        fprintf(file, "%s\n", argv[i]);
    }
    if (!file || fclose(file) != 0) {
        return 2;
    }
    fprintf(stderr, "%s\n", getenv("RECOVERS"));
    while (strstr(getenv("RECOVERS"), "hangs")) {
        pause();
    }
    return strstr(getenv("RECOVERS"), "ERROR") ? 1 : 0;
}

static void keep_log(wsrep_log_level_t level, const char *text) {
    if (level == WSREP_LOG_WARN) {
        snprintf(said, sizeof said, "%s", text);
    }
}

static void write_state(const char *uuid, const char *seqno, const char *more) {
    char path[SCRATCH_LENGTH + 16];
    snprintf(path, sizeof path, "%s/grastate.dat", mysql_real_data_home);
    FILE *file = fopen(path, "w");
    CHECK(file);
    fprintf(file, "# GALERA saved state\nversion: 2.1\nuuid:    %s\nseqno:   %s\nsafe_to_bootstrap: 0\n%s", uuid, seqno, more);
    CHECK(fclose(file) == 0);
}

// What a server that is told `told` begins from, and whether it asked the engines.
static int64_t begins_from(int64_t told, const char *answer, bool asks) {
    setenv("RECOVERS", answer, 1);
    wsrep_gtid_t gtid = {.seqno = told};
    gtid.uuid.data[0] = told >= 0;
    const struct wsrep_init_args args = {.data_dir = mysql_real_data_home, .options = "", .state_id = &gtid, .logger_cb = keep_log};
    struct provider *p = provider_create(&args);
    CHECK(p);
    *said = 0;
    recovery_find(p);
    CHECK((unlink(arguments) == 0) == asks);
    const int64_t seqno = p->start.seqno;
    CHECK(seqno < 0 || told >= 0 || p->start.uuid.data[0] == 0x5a);
    CHECK(asks || !*said);
    provider_destroy(p);
    return seqno;
}

static void what_the_server_is_told(void) {
    setenv("RECOVERS", SAID GROUP ":7", 1);
    struct position position = {.gtid.seqno = WSREP_SEQNO_UNDEFINED};
    char reason[512];
    recovery_ask(&position, RECOVERY_PATIENCE, RECOVERY_PATIENCE, reason, sizeof reason);
    CHECK(position.gtid.seqno == 7);
    FILE *file = fopen(arguments, "r");
    CHECK(file);
    char text[2048] = "";
    text[fread(text, 1, sizeof text - 1, file)] = 0;
    fclose(file);
    unlink(arguments);
    char wanted[512];
    snprintf(wanted, sizeof wanted,
             "--defaults-file=/etc/relative.cnf\n--defaults-extra-file=/etc/extra.cnf\n--wsrep-start-position=\n--a b\n--datadir=%s\n",
             mysql_real_data_home);
    CHECK(strncmp(text, wanted, strlen(wanted)) == 0 && strstr(text, "--disable-log-error\n") && strstr(text, "--skip-networking\n"));
}

static void only_who_does_not_know_asks(void) {
    write_state(GROUP, "-1", "");
    CHECK(begins_from(WSREP_SEQNO_UNDEFINED, "\xff\n" SAID GROUP ":1234567890123", true) == 1234567890123 && !*said);
    CHECK(begins_from(5, SAID GROUP ":7", false) == 5);
    wsrep_recovery = 1;
    CHECK(begins_from(WSREP_SEQNO_UNDEFINED, SAID GROUP ":7", false) == WSREP_SEQNO_UNDEFINED);
    wsrep_recovery = 0;
    write_state(GROUP, "7", "");
    CHECK(begins_from(WSREP_SEQNO_UNDEFINED, SAID GROUP ":6", true) == 6); // killed after it had left, while its engines closed
    write_state(GROUP, "7", "# closed\n");
    CHECK(begins_from(WSREP_SEQNO_UNDEFINED, SAID GROUP ":7", false) == WSREP_SEQNO_UNDEFINED);
    write_state("= " GROUP, "7", "# closed"); // as the sidecar may understand it, and this file does not
    CHECK(begins_from(WSREP_SEQNO_UNDEFINED, SAID GROUP ":7", true) == 7);
    write_state(NONE, "-1", "");
    CHECK(begins_from(WSREP_SEQNO_UNDEFINED, SAID GROUP ":7", false) == WSREP_SEQNO_UNDEFINED);
}

static void end_in_order(void) {
    fflush(NULL);
    const pid_t child = fork();
    CHECK(child >= 0);
    if (child == 0) {
        exit(0);
    }
    int status;
    CHECK(waitpid(child, &status, 0) == child && status == 0);
}

// The seqno is there before the engines are closed; with the end of the process it is beyond doubt.
static void an_orderly_end_is_noted(void) {
    write_state(GROUP, "7", "");
    CHECK(begins_from(7, "", false) == 7);
    end_in_order();
    CHECK(begins_from(WSREP_SEQNO_UNDEFINED, SAID GROUP ":7", false) == WSREP_SEQNO_UNDEFINED);
}

// The engines have less than the file says, and the server ends before it has joined anybody: the file is as wrong as it was.
static void a_start_that_fails_makes_nothing_certain(void) {
    write_state(GROUP, "7", "");
    CHECK(begins_from(WSREP_SEQNO_UNDEFINED, SAID GROUP ":6", true) == 6);
    end_in_order();
    CHECK(begins_from(WSREP_SEQNO_UNDEFINED, SAID GROUP ":6", true) == 6);
    CHECK(begins_from(6, "", false) == 6);
    end_in_order();
    CHECK(begins_from(WSREP_SEQNO_UNDEFINED, SAID GROUP ":6", true) == 6);
    write_state(GROUP, "8", ""); // it joined, and has left
    end_in_order();
    CHECK(begins_from(WSREP_SEQNO_UNDEFINED, "", false) == WSREP_SEQNO_UNDEFINED);
}

static void domain_of_gtids(void) {
    write_state(GROUP, "-1", "");
    CHECK(wsrep_gtid_server[0] == 0);
    CHECK(begins_from(WSREP_SEQNO_UNDEFINED, SAID GROUP ":7,100-2-31", true) == 7);
    CHECK(wsrep_gtid_server[0] == 100);
}

static void no_answer(void) {
    CHECK(begins_from(WSREP_SEQNO_UNDEFINED, "x [ERROR] InnoDB: a bad page\n[Note] the end", true) == WSREP_SEQNO_UNDEFINED);
    CHECK(strstr(said, "ended with \"InnoDB: a bad page\""));
    CHECK(begins_from(WSREP_SEQNO_UNDEFINED, "nothing", true) == WSREP_SEQNO_UNDEFINED && strstr(said, "without an answer"));
    CHECK(begins_from(WSREP_SEQNO_UNDEFINED, SAID NONE ":-1", true) == WSREP_SEQNO_UNDEFINED && strstr(said, "they hold no position"));
}

static void a_recovery_that_hangs(void) {
    struct position position = {.gtid.seqno = WSREP_SEQNO_UNDEFINED};
    char reason[512] = "";
    setenv("RECOVERS", "hangs", 1);
    recovery_ask(&position, SECOND / 2, SECOND / 2, reason, sizeof reason);
    CHECK(position.gtid.seqno == WSREP_SEQNO_UNDEFINED && strstr(reason, "was killed"));
    setenv("RECOVERS", SAID GROUP ":7\nhangs", 1);
    recovery_ask(&position, RECOVERY_PATIENCE, SECOND / 10, reason, sizeof reason);
    CHECK(position.gtid.seqno == 7);
    unlink(arguments);
}

// With snapshots by SQL they are, and nobody else can open them.
static void engines_that_are_open(void) {
    static const uint8_t uuid[] = {0x5a, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15};
    engines = (struct xid){.format = 1, .gtrid_length = 48, .data = "WSREPXif"};
    memcpy(engines.data + 8, uuid, sizeof uuid);
    put_u64((uint8_t *)engines.data + 24, 99);
    put_u32((uint8_t *)engines.data + 32, 200);
    CHECK(begins_from(WSREP_SEQNO_UNDEFINED, "", false) == 99);
    CHECK(wsrep_gtid_server[0] == 200);
}

// As a server that was started with relative names and has changed its directory since.
int main(int argc, char **argv) {
    for (int i = 1; i < argc; i++) {
        if (strcmp(argv[i], "--wsrep-recover") == 0) {
            return recover(argc, argv);
        }
    }
    if (argc == 1) {
        execl("/proc/self/exe", argv[0], "--defaults-file=relative.cnf", "--defaults-extra-file=extra.cnf", "--wsrep-start-position=",
              "--a b", (char *)NULL);
        return 1;
    }
    scratch_directory(mysql_real_data_home);
    snprintf(arguments, sizeof arguments, "%s/arguments", mysql_real_data_home);
    setenv("RECOVERS_TO", arguments, 1);
    what_the_server_is_told();
    only_who_does_not_know_asks();
    an_orderly_end_is_noted();
    a_start_that_fails_makes_nothing_certain();
    domain_of_gtids();
    no_answer();
    a_recovery_that_hangs();
    engines_that_are_open();
    char path[SCRATCH_LENGTH + 16];
    snprintf(path, sizeof path, "%s/grastate.dat", mysql_real_data_home);
    CHECK(unlink(path) == 0 && rmdir(mysql_real_data_home) == 0);
    puts("recovery: ok");
    return 0;
}
