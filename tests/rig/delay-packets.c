// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

// delay-packets DEVICE MICROSECONDS: gives each packet that is routed to a tun device back to the kernel that much later (far_network.py).
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/if.h>
#include <linux/if_tun.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

enum { SLOTS = 512, PACKET_MAX = 65600, SECOND = 1000000000 };

static struct packet {
    int64_t due;
    ssize_t length;
    char bytes[PACKET_MAX];
} packets[SLOTS];

static int64_t now_ns(void) {
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec * SECOND + now.tv_nsec;
}

static int open_device(const char *name) {
    struct ifreq request = {.ifr_flags = IFF_TUN | IFF_NO_PI};
    snprintf(request.ifr_name, IFNAMSIZ, "%s", name);
    const int device = open("/dev/net/tun", O_RDWR | O_NONBLOCK);
    if (device < 0 || ioctl(device, TUNSETIFF, &request) != 0) {
        perror("delay-packets: cannot open the tun device");
        exit(1);
    }
    return device;
}

int main(int count, char **arguments) {
    if (count != 3) {
        fputs("usage: delay-packets DEVICE MICROSECONDS\n", stderr);
        return 2;
    }
    const int device = open_device(arguments[1]);
    const int64_t delay = strtoll(arguments[2], NULL, 10) * 1000;
    prctl(PR_SET_TIMERSLACK, 1000); // the default would add 50 microseconds
    puts("ready");
    fflush(stdout);
    for (uint64_t first = 0, end = 0;;) {
        for (; end - first < SLOTS; end++) {
            struct packet *packet = &packets[end % SLOTS];
            packet->length = read(device, packet->bytes, PACKET_MAX);
            if (packet->length <= 0) {
                break;
            }
            packet->due = now_ns() + delay;
        }
        for (; first < end && packets[first % SLOTS].due <= now_ns(); first++) {
            if (write(device, packets[first % SLOTS].bytes, (size_t)packets[first % SLOTS].length) < 0) {
                perror("delay-packets: a packet is lost");
            }
        }
        if (first == end) {
            first = end = 0; // the same few slots stay in the processor's cache
        }
        const int64_t left = first < end ? packets[first % SLOTS].due - now_ns() : SECOND;
        const struct timespec timeout = {.tv_sec = left / SECOND, .tv_nsec = left > 0 ? left % SECOND : 0};
        struct pollfd readable = {.fd = device, .events = POLLIN};
        ppoll(&readable, end - first < SLOTS, &timeout, NULL);
    }
}
