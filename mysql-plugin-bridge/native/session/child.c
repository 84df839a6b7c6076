// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: GPL-2.0-or-later

#include "child.h"

#include "base/confined.h"
#include "base/descriptors.h"
#include "base/detach.h"
#include "base/park.h"
#include "base/provider.h"
#include "session.h"
#include "state_dir.h"

#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>

enum { SOCKET_PATH_MAX = sizeof((struct sockaddr_un){0}.sun_path) - 1, INTERRUPT_AFTER_MS = 3000, KILL_AFTER_MS = 10000 };

// The sidecar makes it under another name first, in a directory of its own beside it.
enum { SOCKET_MARGIN = 16, STATE_FD_OF_CHILD = 3 };
static const char SOCKET_NAME[] = "sidecar.sock";

static char *format_text(const char *format, const char *a, const char *b) {
    char *text = NULL;
    return asprintf(&text, format, a, b) < 0 ? NULL : text;
}

static char *socket_beneath(int fd) {
    char *address = NULL;
    return asprintf(&address, "/proc/self/fd/%d/%s", fd, SOCKET_NAME) < 0 ? NULL : address;
}

// However deep the state directory is, the socket is in it: a directory elsewhere would be left behind by every kill -9. A path that is too
// long is shortened by a descriptor of the directory, which both processes have.
static bool choose_socket(struct session *s, char *reason, size_t size) {
    s->socket_path = format_text("%s/%s", s->state_dir, SOCKET_NAME);
    if (s->socket_path && strlen(s->socket_path) + SOCKET_MARGIN <= SOCKET_PATH_MAX) {
        s->socket_address = strdup(s->socket_path);
        return s->socket_address != NULL;
    }
    s->state_fd = open(s->state_dir, O_PATH | O_DIRECTORY | O_CLOEXEC);
    s->socket_address = s->state_fd < 0 ? NULL : socket_beneath(s->state_fd);
    char *directory = s->socket_address ? strndup(s->socket_address, strlen(s->socket_address) - strlen(SOCKET_NAME)) : NULL;
    const bool ok = s->socket_path && directory && access(directory, W_OK) == 0;
    free(directory);
    if (!ok) {
        snprintf(reason, size, "the path of the state directory %s is too long for a socket, and there is no other way into it (%s); "
                 "name a shorter one with the option carillon.dir", s->state_dir, strerror(errno));
    }
    return ok;
}

static bool find_launcher(struct session *s, char *reason, size_t size) {
    Dl_info info;
    char *library = dladdr((void *)&find_launcher, &info) && info.dli_fname ? realpath(info.dli_fname, NULL) : NULL;
    char *slash = library ? strrchr(library, '/') : NULL;
    if (!slash) {
        free(library);
        snprintf(reason, size, "the provider does not know where it was loaded from");
        return false;
    }
    *slash = 0;
    char *relative = format_text("%s%s", library, "/../bin/carillon");
    s->launcher = relative ? realpath(relative, NULL) : NULL;
    const bool ok = s->launcher && access(s->launcher, X_OK) == 0;
    if (!ok) {
        snprintf(reason, size,
            "the launcher %s cannot be executed (%s): libcarillon.so must stay in lib/ of its distribution, readable by the "
                 "server's user, or the option carillon.sidecar=unix:/path must name a running sidecar",
                     relative ? relative : "", strerror(errno));
    }
    free(relative);
    free(library);
    return ok;
}

bool child_prepare(struct provider *p, char *reason, size_t size) {
    struct session *s = p->session;
    s->child = -1;
    if (!p->options.sidecar) {
        return state_dir_choose(p, reason, size) && find_launcher(s, reason, size) && choose_socket(s, reason, size);
    }
    static const char scheme[] = "unix:";
    const char *path = p->options.sidecar + sizeof scheme - 1;
    if (strncasecmp(p->options.sidecar, scheme, sizeof scheme - 1) != 0 || *path != '/' || strlen(path) > SOCKET_PATH_MAX) {
        snprintf(reason, size, "carillon.sidecar=%s: expected unix: and an absolute path of at most %d bytes", p->options.sidecar,
                 (int)SOCKET_PATH_MAX);
        return false;
    }
    s->external = true;
    s->socket_path = strdup(path);
    s->socket_address = strdup(path);
    return s->socket_path && s->socket_address;
}

// `refused` is the parent's.
static void run_child(const char *launcher, char *const *argv, char *const *environment, pid_t parent, int state_fd,
                      volatile int *refused) {
    // systemd tells all processes of a service to end at once: without its sidecar the server could not leave the group in order.
    child_detach(parent, SIG_IGN);
    umask(077);
    dup2(2, 1); // what it says before it can speak to the server ends up in the server's log
    if (state_fd == STATE_FD_OF_CHILD) {
        fcntl(state_fd, F_SETFD, 0);
    } else if (state_fd >= 0) {
        dup2(state_fd, STATE_FD_OF_CHILD);
    }
    descriptors_close_from(state_fd >= 0 ? STATE_FD_OF_CHILD + 1 : STATE_FD_OF_CHILD);
    execve(launcher, argv, environment);
    *refused = errno;
    _exit(127);
}

bool child_spawn(struct provider *p, char *reason, size_t size) {
    struct session *s = p->session;
    char parent_text[16];
    const pid_t parent = getpid();
    snprintf(parent_text, sizeof parent_text, "%d", (int)parent);
    unlink(s->socket_path);
    char *address = s->state_fd < 0 ? strdup(s->socket_address) : socket_beneath(STATE_FD_OF_CHILD);
    // What is loaded into the server, an allocator or a sanitizer, is not meant for the sidecar.
    char **environment = environment_without("LD_PRELOAD=");
    if (!address || !environment) {
        free(address);
        free(environment);
        snprintf(reason, size, "memory ran out");
        return false;
    }
    char *const argv[] = {s->launcher,  (char *)"sidecar", (char *)"--socket", address, (char *)"--dir",
                          s->state_dir, (char *)"--parent", parent_text,        NULL};
    s->child_started = now_ns();
    s->child_served = false;
    // The session's thread ends after the child or with the server, so the death signal comes with the server's end and not before.
    sigset_t all;
    sigset_t before;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    // A fork would copy the page tables of a server of any size, and its locks as they happen to be.
    volatile int refused = 0;
    const pid_t child = vfork();
    if (child == 0) {
        run_child(s->launcher, argv, environment, parent, s->state_fd, &refused);
    }
    const int error = errno;
    free(address);
    free(environment);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (child < 0) {
        snprintf(reason, size, "no process for the sidecar: %s", strerror(error));
        return false;
    }
    s->child = child;
    if (refused) { // it has ended, which child_ended finds
        provider_log(p, WSREP_LOG_ERROR, "the launcher %s cannot be executed (%s)%s", s->launcher, strerror(refused), confinement(refused));
        return true;
    }
    provider_log(p, WSREP_LOG_INFO, "Started the sidecar: %s sidecar --dir %s (process %d)", s->launcher, s->state_dir, (int)child);
    return true;
}

bool child_ended(struct provider *p, int *status) {
    struct session *s = p->session;
    *status = 0;
    const pid_t ended = waitpid(s->child, status, WNOHANG);
    if (ended == 0 || (ended < 0 && errno == EINTR)) {
        return false;
    }
    if (ended < 0 && errno == ECHILD && kill(s->child, 0) == 0) {
        return false; // somebody else reaps; it is still there
    }
    s->child = -1;
    return true;
}

// What it said to have is in its log, so that its end is that of any process. Not with a log in memory: then it may have the only copy of
// what the group acknowledged, where the others hang with it.
void child_end_hanging(struct provider *p, int64_t since) {
    struct session *s = p->session;
    s->child_served = false;
    pthread_mutex_lock(&p->options.lock);
    char *durability = options_find(p->options.for_sidecar, "carillon.log.durability");
    pthread_mutex_unlock(&p->options.lock);
    const bool kept = !durability || strcasecmp(durability, "memory") != 0;
    free(durability);
    provider_log(p, WSREP_LOG_WARN, "The sidecar hangs: process %d gave no answer, and has not ended %lld s later. %s", (int)s->child,
                 (long long)(since / SECOND), kept ? "The server kills it and starts another one"
                     : "Its log is only in its memory, so the server does not kill it. Run kill -9: then another one starts");
    if (kept && s->child > 0) {
        kill(s->child, SIGKILL);
    }
}

void child_stop(struct provider *p) {
    struct session *s = p->session;
    int status;
    // Its socket is closed: it leaves by itself, unless it hangs.
    for (int ms = 0; s->child > 0 && !child_ended(p, &status); ms += 10) {
        if (ms == INTERRUPT_AFTER_MS) {
            kill(s->child, SIGINT);
        } else if (ms == KILL_AFTER_MS) {
            kill(s->child, SIGKILL);
        }
        const struct timespec pause = {.tv_nsec = 10 * MS};
        nanosleep(&pause, NULL);
    }
}

void child_cleanup(struct provider *p) {
    struct session *s = p->session;
    if (!s->external && s->socket_path) {
        unlink(s->socket_path);
    }
    if (s->state_fd >= 0) {
        close(s->state_fd);
        s->state_fd = -1;
    }
}
