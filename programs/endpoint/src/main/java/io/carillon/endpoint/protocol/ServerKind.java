// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.protocol;

/** Who has made a server. Both kinds speak one protocol, but differ in logins, in SQL, and in what they tell of a session. */
public enum ServerKind {
    MARIADB, MYSQL;

    /** {@code product} as a member names its server, such as {@code MySQL 8.4.2}. Only nodes of MariaDB are too old to name it. */
    public static ServerKind of(final String product) {
        return product.startsWith("MySQL") ? MYSQL : MARIADB;
    }
}
