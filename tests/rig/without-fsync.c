/* Copyright 2026 The Carillon authors
 * SPDX-License-Identifier: Apache-2.0
 *
 * Preloaded into servers and sidecars (bench/outage --without-fsync): what a sidecar brings to the disk does not get there.
 */
#define _GNU_SOURCE
#include <errno.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static int is_sidecar(void)
{
    return strcmp(program_invocation_short_name, "java") == 0;
}

int fsync(int fd)
{
    return is_sidecar() ? 0 : (int)syscall(SYS_fsync, fd);
}

int fdatasync(int fd)
{
    return is_sidecar() ? 0 : (int)syscall(SYS_fdatasync, fd);
}
