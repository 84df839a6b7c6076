// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The version of a stock MySQL server.
 *
 * @param number as the server counts: 80402 is 8.4.2.
 */
public record MySqlVersion(int number) {
    private static final Pattern PRODUCT = Pattern.compile("MySQL (\\d{1,2})\\.(\\d{1,2})\\.(\\d{1,2})");
    /** From this version on a clone may cross the patch versions of a series. */
    private static final int CLONES_WITHIN_SERIES = 80037;

    /** The version in a server's kind and version, such as {@code MySQL 8.4.2}; empty for other kinds. */
    public static Optional<MySqlVersion> of(final String product) {
        final Matcher parts = PRODUCT.matcher(product);
        return !parts.matches() ? Optional.empty() : Optional.of(new MySqlVersion(
            Integer.parseInt(parts.group(1)) * 10_000 + Integer.parseInt(parts.group(2)) * 100 + Integer.parseInt(parts.group(3))));
    }

    /** Tells whether the clone plugin of this version takes a donor of that one. */
    public boolean canClone(final MySqlVersion donor) {
        return number == donor.number || number / 100 == donor.number / 100 && Math.min(number, donor.number) >= CLONES_WITHIN_SERIES;
    }

    @Override
    public String toString() {
        return "MySQL " + number / 10_000 + "." + number / 100 % 100 + "." + number % 100;
    }
}
