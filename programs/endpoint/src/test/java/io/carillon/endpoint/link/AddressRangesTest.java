// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.net.InetAddress;
import java.net.UnknownHostException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AddressRangesTest {
    @ParameterizedTest
    @CsvSource({"10.1.0.0, true", "10.1.255.255, true", "10.2.0.0, false", "192.0.2.7, true", "192.0.2.8, false", "fd12::1, true",
        "fe80::1, false", "::1, true", "::2, false", "::ffff:10.1.2.3, true"})
    void addressesAreFound(final String address, final boolean isIn) throws UnknownHostException {
        final AddressRanges ranges = AddressRanges.parse(" 10.1.0.0/16,fd00::/8  192.0.2.7,\n::1 ");
        assertEquals(isIn, ranges.contains(InetAddress.getByName(address)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"10.1.0.0/33", "fd00::/129", "10.1.0.0/", "10.1/16", "localhost", "10.1.0.0/-1", "/8"})
    void whatIsNoRangeIsNamed(final String text) {
        assertEquals("'" + text + "' is neither an address nor a network such as 10.1.0.0/16 or fd00::/8",
            assertThrows(IllegalArgumentException.class, () -> AddressRanges.parse("10.0.0.1, " + text)).getMessage());
    }
}
