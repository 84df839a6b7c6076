// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.login;

/** How a client reaches the endpoint. Its server sees a Unix socket in any case. */
public enum Transport {
    CLEAR, UNIX_SOCKET, TLS
}
