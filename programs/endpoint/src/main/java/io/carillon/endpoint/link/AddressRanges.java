// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.endpoint.link;

import io.netty.handler.ipfilter.IpFilterRuleType;
import io.netty.handler.ipfilter.IpSubnetFilterRule;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/**
 * Addresses and networks, of IPv4 and IPv6.
 *
 * <p><b>Threading:</b> immutable.
 */
public final class AddressRanges {
    /** No address at all. */
    public static final AddressRanges NONE = new AddressRanges(List.of());

    private static final int BITS = 8;

    private final List<IpSubnetFilterRule> ranges;

    private AddressRanges(final List<IpSubnetFilterRule> ranges) {
        this.ranges = List.copyOf(ranges);
    }

    /**
     * Reads addresses and prefixes ({@code 10.1.0.0/16, fd00::/8, 192.0.2.7}) between commas or blanks. Throws an
     * {@link IllegalArgumentException} that names the wrong one.
     */
    public static AddressRanges parse(final String text) {
        final List<IpSubnetFilterRule> ranges = new ArrayList<>();
        for (final String item : text.split("[,\\s]+")) {
            if (!item.isEmpty()) {
                ranges.add(range(item));
            }
        }
        return new AddressRanges(ranges);
    }

    private static IpSubnetFilterRule range(final String item) {
        final int slash = item.indexOf('/');
        final InetAddress address = NetUtil.createInetAddressFromIpAddressString(slash < 0 ? item : item.substring(0, slash));
        if (address != null) {
            final int bits = address.getAddress().length * BITS;
            final String prefix = slash < 0 ? String.valueOf(bits) : item.substring(slash + 1);
            if (prefix.matches("\\d{1,3}") && Integer.parseInt(prefix) <= bits) {
                return new IpSubnetFilterRule(address, Integer.parseInt(prefix), IpFilterRuleType.ACCEPT);
            }
        }
        throw new IllegalArgumentException("'" + item + "' is neither an address nor a network such as 10.1.0.0/16 or fd00::/8");
    }

    /** Tells whether {@code address} is one of them; an IPv4 address that came by an IPv6 socket counts as what it is. */
    public boolean contains(final InetAddress address) {
        final InetSocketAddress plain;
        try {
            plain = new InetSocketAddress(InetAddress.getByAddress(address.getAddress()), 0);
        } catch (final UnknownHostException e) {
            throw new IllegalStateException("an address has another length than addresses have", e);
        }
        return ranges.stream().anyMatch(range -> range.matches(plain));
    }
}
