// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.base;

import java.io.IOException;
import java.util.stream.Stream;

/** What the bytes of a base are. */
enum BaseFormat {
    /** The stream of {@code mariadb-backup}, not yet prepared. */
    MBSTREAM("mbstream", "MariaDB"),
    /** A tar archive of the directory that {@code CLONE LOCAL} has made. */
    CLONE("clone.tar", "MySQL");

    private final String label;
    private final String product;

    BaseFormat(final String label, final String product) {
        this.label = label;
        this.product = product;
    }

    static BaseFormat named(final String label) throws IOException {
        return Stream.of(values()).filter(format -> format.label.equals(label)).findFirst().orElseThrow(() ->
            new IOException("the base has the format '" + label + "', which this version of Carillon cannot read. Use a later version"));
    }

    /** The name in a manifest. */
    String label() {
        return label;
    }

    String product() {
        return product;
    }
}
