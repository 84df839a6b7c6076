// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.roster;

import com.google.protobuf.ByteString;
import io.carillon.setup.certificate.Encodings;
import io.carillon.setup.roster.RosterMessages.Place;
import io.carillon.setup.roster.RosterMessages.Role;
import io.carillon.setup.roster.RosterMessages.Roster;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import io.carillon.setup.roster.RosterMessages.TokenRecord;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** What a roster means, and how two rosters become one. */
public final class Rosters {
    /** A rotation has these steps on each member: offer a new CA, confirm the others' new CAs, switch, confirm the others' switches. */
    static final int STEPS = 4;
    /** So long a refusal can still say that a token has expired. */
    private static final long EXPIRED_TOKENS_MS = TimeUnit.DAYS.toMillis(7);
    private static final int PORT_MAX = 65_535;
    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}][\\p{L}\\p{N} ._-]{0,127}");
    private static final Pattern HOST = Pattern.compile("[A-Za-z0-9:][A-Za-z0-9:._-]{0,252}");
    /** Two entries of one version exist only where a member's disk was copied. All members must then choose the same entry. */
    private static final Comparator<RosterEntry> NEWER = Comparator.comparingLong(RosterEntry::getStage)
        .thenComparingLong(RosterEntry::getVersion)
        .thenComparing(RosterEntry::toByteString, ByteString.unsignedLexicographicalComparator());

    private Rosters() {
    }

    /** All that either roster knows. The result does not depend on the order in which rosters are merged. */
    static Roster merge(final Roster own, final Roster other, final long nowMs) {
        final Map<String, RosterEntry> removed = newest(own.getRemovedMap(), other.getRemovedMap());
        final Map<String, RosterEntry> members = newest(own.getMembersMap(), other.getMembersMap());
        members.keySet().removeAll(removed.keySet());
        final Map<String, TokenRecord> tokens = new TreeMap<>(own.getTokensMap());
        other.getTokensMap().forEach((id, token) -> tokens.merge(id, token, (one, two) -> withClaims(one, two.getClaimsList())));
        tokens.values().removeIf(token -> token.getExpiresMs() < nowMs - EXPIRED_TOKENS_MS);
        return own.toBuilder().setRotations(Math.max(own.getRotations(), other.getRotations())).putAllRemoved(removed)
            .clearMembers().putAllMembers(members).clearTokens().putAllTokens(tokens)
            .clearAwaited().addAllAwaited(own.getAwaitedList().stream().filter(other.getAwaitedList()::contains).toList()).build();
    }

    private static Map<String, RosterEntry> newest(final Map<String, RosterEntry> own, final Map<String, RosterEntry> other) {
        final Map<String, RosterEntry> all = new TreeMap<>(own);
        other.forEach((id, entry) -> all.merge(id, entry, (one, two) -> NEWER.compare(one, two) >= 0 ? one : two));
        return all;
    }

    static TokenRecord withClaims(final TokenRecord token, final List<String> more) {
        final Set<String> claims = new TreeSet<>(token.getClaimsList());
        claims.addAll(more);
        return token.toBuilder().clearClaims().addAllClaims(claims).build();
    }

    /** The id is banned for good. */
    static Roster without(final Roster roster, final String id) {
        final RosterEntry entry = roster.getMembersMap().get(id);
        return entry == null ? roster : roster.toBuilder().removeMembers(id)
            .putRemoved(id, RosterEntry.newBuilder().setName(entry.getName()).setPlace(entry.getPlace()).build()).build();
    }

    /** Bans all members of that name. One that has no keys yet is no longer waited for. */
    public static Roster withoutName(final Roster roster, final String name) {
        Roster rest = !roster.getAwaitedList().contains(name) ? roster
            : notAwaiting(roster, name).toBuilder().putRemoved("awaited " + name, RosterEntry.newBuilder().setName(name).build()).build();
        for (final String id : ids(roster, entry -> entry.getName().equals(name))) {
            rest = without(rest, id);
        }
        return rest;
    }

    static Roster notAwaiting(final Roster roster, final String name) {
        return roster.toBuilder().clearAwaited().addAllAwaited(roster.getAwaitedList().stream().filter(one -> !one.equals(name)).toList())
            .build();
    }

    /** Orders a rotation, unless one is under way. */
    public static Roster rotating(final Roster roster) {
        return behindInRotation(roster).isEmpty() ? roster.toBuilder().setRotations(roster.getRotations() + 1).build() : roster;
    }

    /** The ids of the members for whose next step a rotation waits; none if no rotation is under way. */
    public static List<String> behindInRotation(final Roster roster) {
        final long least = roster.getMembersMap().values().stream().mapToLong(RosterEntry::getStage).min().orElse(0);
        return ids(roster, entry -> entry.getStage() == least && least < STEPS * roster.getRotations());
    }

    /** The ids of the members that may still trust a removed member. */
    public static List<String> behindInRemovals(final Roster roster) {
        final String removals = removals(roster);
        return ids(roster, entry -> !entry.getKnownRemovals().equals(removals));
    }

    static String removals(final Roster roster) {
        return Encodings.digest(String.join(",", new TreeSet<>(roster.getRemovedMap().keySet())).getBytes(StandardCharsets.UTF_8));
    }

    /** Changes with each rotation and removal, which thereby void all tokens. */
    static String epoch(final Roster roster) {
        return roster.getRotations() + ":" + removals(roster);
    }

    /** Whether a further machine could join with this token. */
    public static boolean isOpen(final Roster roster, final TokenRecord token, final long nowMs) {
        return nowMs < token.getExpiresMs() && token.getEpoch().equals(epoch(roster)) && token.getClaimsCount() < token.getUses();
    }

    /** In ascending order. */
    public static List<String> ids(final Roster roster, final Predicate<RosterEntry> wanted) {
        return roster.getMembersMap().entrySet().stream().filter(each -> wanted.test(each.getValue())).map(Map.Entry::getKey).sorted()
            .toList();
    }

    public static List<RosterEntry> entries(final Roster roster, final Predicate<RosterEntry> wanted) {
        return roster.getMembersMap().values().stream().filter(wanted).sorted(Comparator.comparing(RosterEntry::getName)).toList();
    }

    public static List<String> names(final Roster roster, final Collection<String> ids) {
        return ids.stream().filter(roster::containsMembers).map(id -> roster.getMembersOrThrow(id).getName()).sorted().toList();
    }

    public static boolean isNode(final RosterEntry entry) {
        return entry.getRole() == Role.NODE;
    }

    public static boolean isInRing(final RosterEntry entry) {
        return isNode(entry) || entry.getRole() == Role.ARBITRATOR;
    }

    /** Names and hosts are written into option files and messages. */
    public static boolean isName(final String text) {
        return NAME.matcher(text).matches();
    }

    public static boolean isUsable(final Place place) {
        return HOST.matcher(place.getHost()).matches() && isPort(place.getPort());
    }

    static boolean isPort(final int port) {
        return port > 0 && port <= PORT_MAX;
    }

    public static Place place(final String host, final int port) {
        return Place.newBuilder().setHost(host).setPort(port).build();
    }

    public static String text(final Place place) {
        return (place.getHost().contains(":") ? "[" + place.getHost() + "]" : place.getHost()) + ":" + place.getPort();
    }

    public static String text(final Role role) {
        return role.name().toLowerCase(Locale.ROOT);
    }
}
