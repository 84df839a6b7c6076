// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

// This server's program as a child, with --wsrep-recover: it opens the engines with the options of this server, says how far they are, and
// ends. It loads no provider, and nobody can connect to it.
#include "recovery_server.h"

#include "base/confined.h"
#include "base/descriptors.h"
#include "base/detach.h"
#include "base/park.h"
#include "base/symbols.h"
#include "base/uuid.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>

enum { PAUSE_MS = 10 };

struct answer {
    struct position *position;
    bool is_known;
    char error[384]; // the last one it spoke of
    char line[2048];
    size_t length;
};

bool recovery_parse(const char *text, struct position *position) {
    *position = (struct position){.gtid.seqno = WSREP_SEQNO_UNDEFINED};
    char *end = NULL;
    if (!uuid_from_text(text, &position->gtid.uuid) || text[36] != ':') {
        return false;
    }
    position->gtid.seqno = strtoll(text + 37, &end, 10);
    if (*end == ',') {
        position->domain = (uint32_t)strtoul(end + 1, NULL, 10);
    }
    return end != text + 37 && uuid_defined(&position->gtid.uuid) && position->gtid.seqno >= 0;
}

// What it is told beside the options of this server. It must not touch what belongs to this one; its log comes through a pipe.
static const char *const additions[] = {
    "--wsrep-recover", "--wsrep-cluster-address=gcomm://", "--disable-log-error", "--loose-silent-startup=0", "--skip-networking",
    "--socket=", "--pid-file=wsrep-recover.pid", "--general-log=0", "--slow-query-log=0", "--loose-performance-schema=0"};
enum { ADDITIONS = sizeof additions / sizeof *additions };

static char *read_command_line(size_t *length) {
    FILE *file = fopen("/proc/self/cmdline", "re");
    char *text = NULL;
    size_t size = 0;
    FILE *memory = file ? open_memstream(&text, &size) : NULL;
    for (int c; memory && (c = getc(file)) != EOF;) {
        putc(c, memory);
    }
    if (file) {
        fclose(file);
    }
    if (memory && (fclose(memory) != 0 || size == 0)) {
        free(text);
        text = NULL;
    }
    *length = size;
    return text;
}

struct command {
    char *text; // all arguments of this server
    char *defaults;
    char *extra;
    char *base;
    char *data;
    char **arguments;
    char **environment;
};

// With the value that this server found for it: names that were relative are no use since it went into its data directory.
static char *found(const char *option, const char *value) {
    char *text = NULL;
    return value && *value && asprintf(&text, "%s%s", option, value) >= 0 ? text : NULL;
}

static char *find_file(const char *option, enum symbol variable) {
    const char *const *file = symbol_address(variable);
    return found(option, file ? *file : NULL);
}

static bool begins(const char *text, const char *start) { return strncmp(text, start, strlen(start)) == 0; }

static bool command_make(struct command *c) {
    static const char defaults[] = "--defaults-file=";
    static const char extra[] = "--defaults-extra-file=";
    size_t length;
    c->text = read_command_line(&length);
    size_t count = 0;
    for (size_t i = 0; c->text && i < length; i++) {
        count += c->text[i] == 0;
    }
    c->arguments = c->text ? calloc(count + ADDITIONS + 3, sizeof *c->arguments) : NULL;
    c->environment = environment_without("NOTIFY_SOCKET="); // systemd would take its end for this server's
    if (!c->arguments || !c->environment) {
        return false;
    }
    c->defaults = find_file(defaults, SYMBOL_MY_DEFAULTS_FILE);
    c->extra = find_file(extra, SYMBOL_MY_DEFAULTS_EXTRA_FILE);
    c->base = found("--basedir=", symbol_address(SYMBOL_MYSQL_HOME));
    c->data = found("--datadir=", symbol_address(SYMBOL_MYSQL_REAL_DATA_HOME));
    char **to = c->arguments;
    for (char *from = c->text; from < c->text + length; from += strlen(from) + 1) {
        *to++ = c->defaults && begins(from, defaults) ? c->defaults : c->extra && begins(from, extra) ? c->extra : from;
    }
    if (c->base) {
        *to++ = c->base;
    }
    if (c->data) {
        *to++ = c->data;
    }
    for (int i = 0; i < ADDITIONS; i++) {
        *to++ = (char *)additions[i];
    }
    return true;
}

static void command_free(struct command *c) {
    free(c->text);
    free(c->defaults);
    free(c->extra);
    free(c->base);
    free(c->data);
    free(c->arguments);
    free(c->environment);
}

static void run_server(const struct command *c, pid_t parent, int out, volatile int *refused) {
    child_detach(parent, SIG_DFL);
    dup2(out, 1);
    dup2(out, 2);
    descriptors_close_from(3);
    execve("/proc/self/exe", c->arguments, c->environment);
    *refused = errno;
    _exit(127);
}

// `refused`: the child is there, but could not become the server, for this reason.
static pid_t start_server(const struct command *c, int out, volatile int *refused) {
    const pid_t parent = getpid();
    sigset_t all;
    sigset_t before;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    const pid_t child = vfork();
    if (child == 0) {
        run_server(c, parent, out, refused);
    }
    const int error = errno;
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    errno = error;
    return child;
}

static void read_line(struct answer *a) {
    static const char said[] = "WSREP: Recovered position: ";
    static const char complaint[] = "[ERROR] ";
    a->line[a->length] = 0;
    const char *at = strstr(a->line, said);
    if (at) {
        a->is_known = true;
        recovery_parse(at + strlen(said), a->position);
    }
    at = strstr(a->line, complaint);
    if (at) {
        snprintf(a->error, sizeof a->error, "%s", at + strlen(complaint));
    }
    a->length = 0;
}

static void read_lines(struct answer *a, const char *bytes, size_t length) {
    for (size_t i = 0; i < length; i++) {
        if (bytes[i] == '\n') {
            read_line(a);
        } else if (a->length < sizeof a->line - 1) {
            a->line[a->length++] = bytes[i];
        }
    }
}

// Until it ends, or is silent for too long. Once it has answered, all that is left for it is to close.
static bool await_answer(struct answer *a, int in, int64_t patience, int64_t closing) {
    int64_t deadline = now_ns() + patience;
    for (;;) {
        const int64_t left = deadline - now_ns();
        struct pollfd wait = {.fd = in, .events = POLLIN};
        const int ready = left <= 0 ? 0 : poll(&wait, 1, (int)(left / MS) + 1);
        if (ready == 0) {
            return false;
        }
        char bytes[4096];
        const ssize_t n = ready < 0 ? -1 : read(in, bytes, sizeof bytes);
        if (n == 0 || (n < 0 && errno != EINTR)) {
            return true;
        }
        if (n > 0) {
            const bool was_known = a->is_known;
            read_lines(a, bytes, (size_t)n);
            if (!was_known) {
                deadline = now_ns() + (a->is_known ? closing : patience);
            }
        }
    }
}

// Nobody may open the engines before it has closed them. False: it had to be killed.
static bool await_end(pid_t child, int64_t patience, int *status) {
    const int64_t deadline = now_ns() + patience;
    bool killed = false;
    for (;;) {
        const pid_t ended = waitpid(child, status, WNOHANG);
        if (ended == child || (ended < 0 && errno != EINTR && (errno != ECHILD || kill(child, 0) != 0))) {
            return !killed;
        }
        if (!killed && now_ns() >= deadline) {
            killed = true;
            kill(child, SIGKILL);
        }
        const struct timespec pause = {.tv_nsec = PAUSE_MS * MS};
        nanosleep(&pause, NULL);
    }
}

void recovery_ask(struct position *position, int64_t patience, int64_t closing, char *reason, size_t size) {
    struct command command = {0};
    struct answer answer = {.position = position};
    int ends[2] = {-1, -1};
    int status = 0;
    volatile int refused = 0;
    const pid_t child = command_make(&command) && pipe2(ends, O_CLOEXEC) == 0 ? start_server(&command, ends[1], &refused) : -1;
    if (child < 0) {
        snprintf(reason, size, "no process for their recovery (%s)", strerror(errno));
    }
    if (ends[1] >= 0) {
        close(ends[1]);
    }
    if (child >= 0) {
        const bool spoke = await_answer(&answer, ends[0], patience, closing);
        const bool ended = await_end(child, spoke ? closing : 0, &status);
        if (refused) {
            snprintf(reason, size, "the server's program cannot be executed for their recovery (%s%s)", strerror(refused),
                     confinement(refused));
        } else if (!ended) {
            snprintf(reason, size, "their recovery (process %d) was silent for %lld s and was killed", (int)child,
                     (long long)(patience / SECOND));
        } else if (*answer.error) {
            snprintf(reason, size, "their recovery ended with \"%s\"", answer.error);
        } else if (answer.is_known) {
            snprintf(reason, size, "they hold no position");
        } else {
            snprintf(reason, size, "their recovery ended with status %d and without an answer",
                     WIFEXITED(status) ? WEXITSTATUS(status) : -WTERMSIG(status));
        }
    }
    if (ends[0] >= 0) {
        close(ends[0]);
    }
    command_free(&command);
}
