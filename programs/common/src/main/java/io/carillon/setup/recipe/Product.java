// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.recipe;

/** The kinds of database server. */
public enum Product {
    MARIADB("mariadb"), MYSQL("mysqld");

    private final String section;

    Product(final String section) {
        this.section = section;
    }

    /** The server's section of an option file. */
    public String section() {
        return section;
    }
}
