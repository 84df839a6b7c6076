// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.transport;

import io.carillon.group.AbsentPeer;
import io.carillon.group.MemberId;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Where peers may be found, and when to try next. Configured addresses are kept; those learnt from others are
 * forgotten when nobody answered there for long. A configured host name is looked up again and again, and stands for all its addresses.
 *
 * <p><b>Threading:</b> the loop's thread.
 */
public final class AddressBook {
    static final int ENTRIES_MAX = 512;
    /** After so long without success tries become rarer: whoever is back says so itself, or a peer does. */
    private static final long EAGER_NS = 60_000_000_000L;
    private static final int RARE_FACTOR = 5;
    /** Who was lost just now may merely be restarted, with a server whose clients wait: it is tried as often as that takes. */
    private static final long JUST_LOST_NS = 5_000_000_000L;
    private static final long JUST_LOST_PERIOD_NS = 50_000_000L;

    /** Between two look-ups of a name, while the node is not primary, and while it is. */
    private static final long LOOK_UP_NS = 500_000_000L;
    private static final long RARE_LOOK_UP_NS = 5_000_000_000L;

    private final long minNs;
    private final long maxNs;
    private final long forgetNs;
    private final Map<PeerAddress, AddressEntry> entries = new LinkedHashMap<>();
    private final Map<PeerAddress, ConfiguredName> names = new LinkedHashMap<>();
    private ListedPeers listed = ListedPeers.NONE;

    public AddressBook(final TransportConfig config) {
        minNs = config.reconnectMinNs();
        maxNs = config.reconnectMaxNs();
        forgetNs = config.forgetNs();
    }

    /** Adds an address that the operator named. */
    public void configure(final PeerAddress address, final long nowNs) {
        if (NetUtil.createInetAddressFromIpAddressString(address.host()) == null) {
            names.put(address, new ConfiguredName(address, nowNs));
        } else {
            entries.computeIfAbsent(canonical(address), key -> new AddressEntry(address, nowNs)).isListed = true;
        }
    }

    /** Follows the cluster's own list of members. */
    public void list(final ListedPeers latest, final long nowNs) {
        if (!latest.equals(listed)) {
            Stream.concat(listed.members().stream(), latest.removed().stream()).filter(address -> !latest.members().contains(address))
                .forEach(this::forget);
            latest.members().stream().filter(address -> !isConfigured(address)).forEach(address -> configure(address, nowNs));
            listed = latest;
        }
    }

    private void forget(final PeerAddress address) {
        entries.remove(canonical(address));
        final ConfiguredName name = names.remove(address);
        if (name != null) {
            entries.values().removeIf(entry -> entry.name == name && !entry.isListed);
        }
    }

    /** An IPv6 address has many spellings. */
    private static PeerAddress canonical(final PeerAddress address) {
        final InetAddress literal = NetUtil.createInetAddressFromIpAddressString(address.host());
        return literal == null ? address : address.at(NetUtil.toAddressString(literal));
    }

    /** Tells whether the operator named {@code address}, or a host name that has it. */
    boolean isConfigured(final PeerAddress address) {
        final AddressEntry entry = entries.get(canonical(address));
        return names.containsKey(address) || entry != null && entry.isConfigured();
    }

    /** Tells whether every configured address has been tried once. */
    boolean hasTriedAll() {
        return names.values().stream().allMatch(name -> name.wasLookedUp)
            && entries.values().stream().allMatch(entry -> !entry.isConfigured() || entry.wasTried || entry.member != null
                || isReachedByOtherFamily(entry, member -> true));
    }

    /** The names to look up now; {@link #onLookedUp} is to follow for each. */
    public List<ConfiguredName> dueNames(final long nowNs) {
        final List<ConfiguredName> due = names.values().stream().filter(name -> !name.isBeingLookedUp && name.nextNs <= nowNs).toList();
        due.forEach(name -> name.isBeingLookedUp = true);
        return due;
    }

    /** {@code name} has the addresses {@code found}. Where it has none, as {@code why} says, its former addresses are still tried. */
    public void onLookedUp(final ConfiguredName name, final List<InetAddress> found, final String why, final boolean isPrimary,
        final long nowNs) {
        name.isBeingLookedUp = false;
        name.wasLookedUp = true;
        name.failure = why;
        name.nextNs = nowNs + (isPrimary ? RARE_LOOK_UP_NS : LOOK_UP_NS);
        if (found.isEmpty()) {
            return;
        }
        final List<AddressEntry> former = name.entries;
        name.entries = found.stream().map(address -> name.name.at(NetUtil.toAddressString(address))).distinct().limit(ENTRIES_MAX)
            .map(address -> entries.computeIfAbsent(address, key -> new AddressEntry(key, nowNs))).toList();
        former.forEach(entry -> entry.name = null);
        names.values().forEach(each -> each.entries.forEach(entry -> entry.name = each));
        // An address that the name has lost may belong to a node of another cluster next.
        entries.values().removeIf(entry -> !entry.isConfigured() && former.contains(entry));
    }

    /** Somebody says that {@code member} is at {@code address}: it is tried at once. Null where it gets no entry. */
    public AddressEntry learn(final PeerAddress address, final MemberId member, final long nowNs) {
        final ConfiguredName name = names.get(address);
        if (name != null) {
            name.nextNs = Math.min(name.nextNs, nowNs);
            return name.entries.size() == 1 ? learn(name.entries.getFirst().address, member, nowNs) : null;
        }
        AddressEntry entry = entries.get(canonical(address));
        if (entry == null) {
            if (entries.size() >= ENTRIES_MAX) {
                return null;
            }
            entry = new AddressEntry(address, nowNs);
            entries.put(canonical(address), entry);
        }
        if (!entry.self) {
            entry.member = member;
            soon(entry, nowNs);
        }
        return entry;
    }

    /** Somebody tells where others are: those who are not linked are tried at once. */
    public void learn(final List<LinkHello.Known> known, final MemberId self, final Predicate<MemberId> linked, final long nowNs) {
        for (final LinkHello.Known k : known) {
            if (!k.member().equals(self) && !linked.test(k.member()) && k.address().port() != 0 && !k.address().isWildcard()) {
                learn(k.address(), k.member(), nowNs);
            }
        }
    }

    /** Tries it at once, but not more often than the smallest back-off allows. */
    public void soon(final AddressEntry entry, final long nowNs) {
        entry.nextNs = Math.min(entry.nextNs, Math.max(nowNs, entry.nextNs - entry.backOffNs + minNs));
    }

    /** The link to {@code member} is gone: look for it where it was. */
    public void onLost(final MemberId member, final long nowNs) {
        for (final AddressEntry entry : entries.values()) {
            if (member.equals(entry.member)) {
                entry.lost = true;
                entry.lostNs = nowNs;
                entry.backOffNs = minNs;
                entry.nextNs = nowNs + minNs;
                entry.clear = false; // it may come back encrypting
                if (entry.name != null) {
                    entry.name.nextNs = Math.min(entry.name.nextNs, nowNs);
                }
            }
        }
    }

    /** {@code member} answered at {@code entry}. */
    public void onAnswered(final AddressEntry entry, final MemberId member, final long nowNs) {
        entry.member = member;
        entry.lost = false;
        entry.wasTried = true;
        entry.dialling = false;
        entry.backOffNs = minNs;
        entry.nextNs = nowNs + minNs;
        entry.lostNs = nowNs;
        entry.lastFailure = "";
    }

    /** Nobody useful answered. */
    public void onFailed(final AddressEntry entry, final String why, final long nowNs) {
        entry.dialling = false;
        entry.wasTried = true;
        entry.lastFailure = why;
        final long awayNs = nowNs - entry.lostNs;
        final long limit = awayNs > EAGER_NS ? RARE_FACTOR * maxNs : awayNs > JUST_LOST_NS ? maxNs : Math.min(JUST_LOST_PERIOD_NS, maxNs);
        entry.backOffNs = Math.min(limit, Math.max(minNs, 2 * entry.backOffNs));
        entry.nextNs = nowNs + entry.backOffNs;
    }

    /** Entries to dial now: due, not being dialled, and of nobody who is linked. */
    public List<AddressEntry> due(final long nowNs, final Predicate<MemberId> linked) {
        entries.values().removeIf(e -> !e.isConfigured() && !e.self && !e.dialling && nowNs - e.lostNs > forgetNs
            && !(e.member != null && linked.test(e.member)));
        final List<AddressEntry> due = new ArrayList<>();
        for (final AddressEntry entry : entries.values()) {
            if (wanted(entry, linked) && entry.nextNs <= nowNs) {
                due.add(entry);
            }
        }
        return due;
    }

    /** When {@link #due} or {@link #dueNames} has something, or {@code Long.MAX_VALUE}. */
    public long nextNs(final Predicate<MemberId> linked) {
        long next = Long.MAX_VALUE;
        for (final AddressEntry entry : entries.values()) {
            if (wanted(entry, linked)) {
                next = Math.min(next, entry.nextNs);
            }
        }
        for (final ConfiguredName name : names.values()) {
            next = name.isBeingLookedUp ? next : Math.min(next, name.nextNs);
        }
        return next;
    }

    /** Addresses without a link, in lines for people, with what the last try failed of. */
    public List<String> unlinked(final Predicate<MemberId> linked) {
        final List<String> lines = new ArrayList<>();
        for (final AddressEntry entry : entries.values()) {
            if (isUnlinked(entry, linked)) {
                lines.add(entry.toString());
            }
        }
        names.values().stream().filter(name -> name.entries.isEmpty())
            .forEach(name -> lines.add(name.name + ", last try: " + name.failure));
        return lines;
    }

    /** The addresses of {@link #unlinked} that have been tried. */
    public List<AbsentPeer> absent(final Predicate<MemberId> linked) {
        final List<AbsentPeer> absent = new ArrayList<>();
        for (final AddressEntry entry : entries.values()) {
            if ((entry.wasTried || entry.lost) && isUnlinked(entry, linked)) {
                absent.add(new AbsentPeer(entry.address.toString(), entry.member == null ? "" : entry.member.toString(),
                    entry.isConfigured() && (isExpected(entry.address) || entry.name != null && isExpected(entry.name.name)),
                    entry.wasTried ? LinkHello.printable(entry.lastFailure) : ""));
            }
        }
        names.values().stream().filter(name -> name.wasLookedUp && name.entries.isEmpty())
            .forEach(name -> absent.add(new AbsentPeer(name.name.toString(), "", isExpected(name.name), name.failure)));
        return absent;
    }

    private boolean isExpected(final PeerAddress address) {
        return !listed.isComplete() || listed.members().stream().map(AddressBook::canonical).anyMatch(canonical(address)::equals);
    }

    private static boolean wanted(final AddressEntry entry, final Predicate<MemberId> linked) {
        return !entry.dialling && isUnlinked(entry, linked);
    }

    private static boolean isUnlinked(final AddressEntry entry, final Predicate<MemberId> linked) {
        return !isReached(entry, linked) && !isReachedByOtherFamily(entry, linked);
    }

    private static boolean isReached(final AddressEntry entry, final Predicate<MemberId> linked) {
        return entry.self || entry.member != null && linked.test(entry.member);
    }

    /** The IPv4 and the IPv6 addresses of a name lead to the same nodes, so it is enough that all addresses of one family answer. */
    private static boolean isReachedByOtherFamily(final AddressEntry entry, final Predicate<MemberId> linked) {
        if (entry.name == null || entry.isListed) {
            return false;
        }
        final List<AddressEntry> others = entry.name.entries.stream().filter(other -> isIpv6(other) != isIpv6(entry)).toList();
        return 2 * others.size() >= entry.name.entries.size() && others.stream().allMatch(other -> isReached(other, linked));
    }

    private static boolean isIpv6(final AddressEntry entry) {
        return entry.address.host().indexOf(':') >= 0;
    }
}
