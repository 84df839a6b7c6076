// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.address;

import io.carillon.replicator.members.AddressPlan;
import io.carillon.wsrep.options.NearestName;
import io.carillon.wsrep.text.ConfigurationFile;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What {@code carillon address} is told.
 *
 * @param writer the addresses that follow the writer, such as one for IPv4 and one for IPv6.
 * @param device null: each address goes to the interface that has its subnet.
 * @param state null: that of the only node on this machine.
 */
public record AddressSettings(List<InetAddress> writer, List<InetAddress> readers, @Nullable String device, @Nullable Path state) {
    /** Read where the command line names no other file. */
    public static final Path USUAL_FILE = Path.of("/etc/carillon/address.conf");
    private static final List<String> NAMES = List.of("writer", "readers", "interface", "state");

    /**
     * Reads {@code file}, or the usual file if that exists, and the {@code arguments} of the command line over it. Throws
     * {@link IllegalArgumentException} that says what cannot be used.
     */
    public static AddressSettings of(final @Nullable Path file, final Map<String, String> arguments) {
        final Map<String, String> values = new HashMap<>();
        if (file != null || Files.exists(USUAL_FILE)) {
            final ConfigurationFile read = ConfigurationFile.read(file == null ? USUAL_FILE : file, ConfigurationFile.Names.PLAIN);
            for (final ConfigurationFile.Setting setting : read.settings()) {
                if (!NAMES.contains(setting.name())) {
                    throw read.bad(setting, "there is no option '" + setting.name() + "'" + NearestName.hint(setting.name(), NAMES), null);
                }
                values.put(setting.name(), setting.value());
            }
        }
        values.putAll(arguments);
        values.values().removeIf(String::isBlank);
        final AddressSettings settings = new AddressSettings(addresses(values, "writer"), addresses(values, "readers"),
            values.get("interface"), values.containsKey("state") ? Path.of(values.get("state")) : null);
        settings.check();
        return settings;
    }

    /** The length of a prefix, as keepalived wants it, is not needed: the address is added alone, beside the machine's own. */
    private static List<InetAddress> addresses(final Map<String, String> values, final String name) {
        final List<InetAddress> addresses = new ArrayList<>();
        for (final String text : values.getOrDefault(name, "").strip().split("[,\\s]+", -1)) {
            final InetAddress address = NetUtil.createInetAddressFromIpAddressString(text.replaceFirst("/[0-9]{1,3}$", ""));
            if (address != null && !address.isAnyLocalAddress() && !address.isLoopbackAddress() && !address.isMulticastAddress()
                && !address.isLinkLocalAddress()) {
                addresses.add(address);
            } else if (!text.isEmpty()) {
                throw new IllegalArgumentException(name + " = " + values.get(name) + ": '" + text + "' is no IP address that can move."
                    + " Name a spare address of the nodes' subnet, such as 10.0.0.100");
            }
        }
        addresses.sort(Comparator.comparing(InetAddress::getHostAddress));
        return List.copyOf(addresses);
    }

    private void check() {
        if (writer.isEmpty() && readers.isEmpty()) {
            throw new IllegalArgumentException("no address is named: set writer, readers or both, in " + USUAL_FILE);
        }
        if (readers.size() > AddressPlan.READERS_MAX) {
            throw new IllegalArgumentException("readers names " + readers.size() + " addresses; the limit is " + AddressPlan.READERS_MAX);
        }
        final Set<InetAddress> all = new HashSet<>();
        Stream.concat(writer.stream(), readers.stream()).filter(address -> !all.add(address)).findFirst().ifPresent(twice -> {
            throw new IllegalArgumentException("the address " + NetUtil.toAddressString(twice) + " is named twice");
        });
    }

    AddressPlan plan() {
        return AddressPlan.of(writer + " " + readers, readers.size());
    }

    /** The addresses of each slot of the {@link #plan}. */
    List<List<InetAddress>> slots() {
        return Stream.concat(Stream.of(writer), readers.stream().map(List::of)).toList();
    }
}
