// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.group.node;

import io.carillon.group.DataGuard;
import io.carillon.group.MemberId;
import io.carillon.group.ProtocolRange;
import io.carillon.group.Stranger;
import io.carillon.group.message.Configuration;
import io.carillon.group.transport.GroupClaim;
import io.carillon.group.transport.LinkGate;
import io.carillon.group.transport.LinkHello;
import io.carillon.group.transport.LinkRefusal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps clusters of the same name apart: only nodes that claim the same group are linked (docs/internals/transport.md, "Strangers").
 * A node claims the group of its log, or else the group of its server's data, unless it has chosen to join another group. Only the node
 * that would give something up makes that choice, and only among the groups that its own list of addresses leads to.
 *
 * <p><b>Threading:</b> one thread. It does no I/O and reads no clock, so that a simulator can run it.
 */
public final class GroupGate implements LinkGate {
    /** How long the listed addresses have to answer, a chosen group has to link, and a stranger is refused without a warning. */
    static final long PATIENCE_NS = 3_000_000_000L;
    /** A running peer without a link is called, or calls, at least every five seconds. */
    private static final long PRESENT_NS = 10_000_000_000L;
    private static final int PEERS_MAX = 512;
    private static final UUID NONE = Configuration.NO_GROUP;

    /**
     * What a node has at one moment.
     *
     * @param latest the newest configuration in its log; null: the log holds none.
     * @param data the group that its server's data is of; null: the server has no data.
     * @param isPrimary it is in a primary view, or founds one.
     * @param isMajority tells whether the ring of its log could go on with these members.
     */
    public record Situation(@Nullable Configuration latest, @Nullable UUID data, boolean isPrimary, Predicate<List<MemberId>> isMajority) {
        UUID home() {
            return latest != null ? latest.group() : Objects.requireNonNullElse(data, NONE);
        }
    }

    /** What the node has to do about its identity. */
    public enum Outcome {
        /** Nothing. */
        STAY,
        /** Its server has no data, and it alone is its group: it empties its log, and joins as a new member. */
        START_OVER,
        /** A running member has its id, but it is meant to be a member too: it keeps its log, and joins under a new id. */
        NEW_ID,
        /** It is a copy of a running member, and ends. */
        END
    }

    /** Hears of a node of another group that has been refused for {@link #PATIENCE_NS}, at each of its handshakes. */
    public interface Strangers {
        /** {@code areBothInUse}: both nodes are primary and list each other, so clients probably write to both groups. */
        void onStranger(long nowNs, Caller stranger, UUID group, boolean areBothInUse);
    }

    /** What the handshakes with one peer have shown. */
    private static final class Contact {
        String node = "";
        @Nullable GroupClaim claim;
        boolean isListed;
        boolean listsThis;
        /** It was primary in another group while this node was primary. */
        boolean isRival;
        boolean isLinked;
        boolean isRefused;
        long refusedSinceNs;
        long lastNs;
        /** The value of {@code choices} when a link with it was last allowed. */
        int allowedAt;

        boolean claims(final UUID group) {
            return claim != null && claim.group().equals(group);
        }

        boolean isPrimary() {
            return claim != null && claim.isPrimary();
        }
    }

    private final MemberId self;
    private final String name;
    private final boolean listsAnybody;
    private final long startNs;
    private final Supplier<Situation> situation;
    private final Strangers strangers;
    private final Map<MemberId, Contact> contacts = new LinkedHashMap<>();
    private DataGuard guard = DataGuard.NONE;
    private @Nullable UUID chosen;
    private long chosenNs;
    private int choices;
    private boolean mayHaveOutdatedLinks;
    private boolean wasPrimary;
    private Outcome outcome = Outcome.STAY;
    private String twin = "";

    /** A gate for one stay of the member {@code self}, whose list of addresses is not empty if {@code listsAnybody}. */
    public GroupGate(final MemberId self, final String name, final boolean listsAnybody, final long nowNs,
        final Supplier<Situation> situation, final Strangers strangers) {
        this.self = self;
        this.name = name;
        this.listsAnybody = listsAnybody;
        startNs = nowNs;
        this.situation = situation;
        this.strangers = strangers;
    }

    /** Sets who decides which groups this node may choose. */
    void guard(final DataGuard dataGuard) {
        guard = dataGuard;
    }

    @Override
    public boolean isPrimary() {
        return situation.get().isPrimary();
    }

    /** Release 1.0.0 does not know probes. It would commit write sets that have failed by one, also those that it has missed. */
    @Override
    public ProtocolRange speaks(final ProtocolRange known) {
        final Configuration latest = situation.get().latest();
        return latest != null && latest.protocol() >= ProtocolRange.ONE_SERVER && known.includes(ProtocolRange.ONE_SERVER)
            ? new ProtocolRange(ProtocolRange.ONE_SERVER, known.newest()) : known;
    }

    @Override
    public GroupClaim claim(final long nowNs, final boolean listsPeer) {
        final Situation own = situation.get();
        review(nowNs, own);
        final GroupClaim.Listing listing = listsPeer ? GroupClaim.Listing.RECEIVER : GroupClaim.Listing.OTHERS;
        return new GroupClaim(claimed(own), own.isPrimary(), isChanging(own), listsAnybody ? listing : GroupClaim.Listing.NOBODY);
    }

    private UUID claimed(final Situation own) {
        return chosen != null ? chosen : own.home();
    }

    private boolean isChanging(final Situation own) {
        return chosen != null && own.latest() != null;
    }

    /** A choice ends when the log is of the chosen group, or when that group is gone. */
    private void review(final long nowNs, final Situation own) {
        if (chosen != null && own.latest() != null && (own.isPrimary() || own.home().equals(chosen))) {
            chosen = null;
        } else if (chosen != null && nowNs - chosenNs > PATIENCE_NS && contacts.values().stream().noneMatch(peer -> peer.isLinked)) {
            choose(nowNs, null);
        }
    }

    private void choose(final long nowNs, final @Nullable UUID group) {
        chosen = group;
        chosenNs = nowNs;
        choices++;
        mayHaveOutdatedLinks = true;
    }

    @Override
    public @Nullable LinkRefusal judge(final long nowNs, final Caller caller, final boolean hasTriedAll) {
        final GroupClaim claim = caller.claim();
        if (claim == null) {
            return LinkRefusal.GARBAGE;
        }
        final Situation own = situation.get();
        review(nowNs, own);
        final Contact peer = note(nowNs, caller, claim);
        if (!peer.claims(claimed(own)) && !peer.claims(NONE)) {
            peer.isRival |= own.isPrimary() && own.data() != null && claim.isPrimary();
            consider(nowNs, own, caller.id(), peer, claim.group(), hasLooked(nowNs, hasTriedAll));
        }
        if (peer.claims(claimed(own))) {
            peer.isRefused = false;
            peer.allowedAt = choices;
            // The logs of two such nodes could be a majority of their former group, and stop the ring that takes them in.
            return claim.isChanging() && isChanging(own) ? LinkRefusal.UNDECIDED : null;
        }
        peer.refusedSinceNs = peer.isRefused ? peer.refusedSinceNs : nowNs;
        peer.isRefused = true;
        if (peer.claims(NONE) || nowNs - peer.refusedSinceNs <= PATIENCE_NS) {
            return LinkRefusal.UNDECIDED; // either node may still choose the other's group
        }
        strangers.onStranger(nowNs, caller, claim.group(), own.isPrimary() && claim.isPrimary() && (peer.isListed || !listsAnybody)
            && claim.listing() != GroupClaim.Listing.OTHERS);
        return LinkRefusal.OTHER_GROUP;
    }

    private boolean hasLooked(final long nowNs, final boolean hasTriedAll) {
        return hasTriedAll || nowNs - startNs > PATIENCE_NS;
    }

    private Contact note(final long nowNs, final Caller caller, final GroupClaim claim) {
        if (contacts.size() >= PEERS_MAX) {
            contacts.values().removeIf(peer -> !peer.isLinked);
        }
        final Contact peer = contacts.computeIfAbsent(caller.id(), id -> new Contact());
        // A node with several addresses may be recognised only by the side that calls, so both directions count.
        final boolean isRecent = isPresent(nowNs, peer);
        peer.isListed = isRecent && peer.isListed || listsAnybody && caller.isListed();
        peer.listsThis = isRecent && peer.listsThis || claim.listing() == GroupClaim.Listing.RECEIVER;
        peer.isRefused &= isRecent;
        peer.node = caller.node();
        peer.claim = claim;
        peer.lastNs = nowNs;
        return peer;
    }

    private static boolean isPresent(final long nowNs, final Contact peer) {
        return peer.isLinked || nowNs - peer.lastNs < PRESENT_NS;
    }

    private Stream<Contact> present(final long nowNs) {
        return contacts.values().stream().filter(peer -> isPresent(nowNs, peer));
    }

    /** Chooses {@code group}, which is the peer's and not the group that this node claims, if this node is meant to be in it. */
    private void consider(final long nowNs, final Situation own, final MemberId id, final Contact peer, final UUID group,
        final boolean hasLooked) {
        final UUID home = own.home();
        if (group.equals(home)) {
            if (peer.isPrimary()) {
                choose(nowNs, null);
            }
            return;
        }
        final boolean isMeant = peer.isListed || !listsAnybody && home.equals(NONE);
        if (!isMeant || own.isPrimary() && own.data() != null || !guard.mayJoin(group) || !isBest(nowNs, group, home)) {
            return;
        }
        if (home.equals(NONE)) {
            if (hasLooked || peer.isPrimary() && peer.listsThis) {
                choose(nowNs, group);
            }
        } else if (hasLooked && peer.isPrimary() && isSuccessor(own, id, peer, group)) {
            leaveHome(nowNs, own, group);
        }
    }

    /** Tells whether this node's list of addresses points to {@code group} more clearly than to any other group but its own. */
    private boolean isBest(final long nowNs, final UUID group, final UUID home) {
        final int rank = present(nowNs).filter(peer -> peer.claims(group)).mapToInt(GroupGate::rank).max().orElse(0);
        return present(nowNs).filter(peer -> peer.isListed && peer.claim != null)
            .allMatch(peer -> peer.claims(group) || peer.claims(home) || peer.claims(NONE) || rank(peer) < rank || isForbidden(peer));
    }

    private boolean isForbidden(final Contact peer) {
        return peer.claim != null && !guard.mayJoin(peer.claim.group());
    }

    private static int rank(final Contact peer) {
        return (peer.listsThis ? 2 : 0) + (peer.isPrimary() ? 1 : 0);
    }

    /** Tells whether {@code group} was begun in place of this node's group, and is not a cluster that has merely got a member's address. */
    private boolean isSuccessor(final Situation own, final MemberId id, final Contact peer, final UUID group) {
        if (contacts.values().stream().anyMatch(other -> other.isRival && other.claims(group))) {
            return false;
        }
        final Configuration latest = own.latest();
        return latest == null || own.data() == null || group.equals(own.data()) || latest.member(id) != null || peer.listsThis
            || peer.claim != null && peer.claim.listing() == GroupClaim.Listing.NOBODY;
    }

    /** A node stays in a group that can go on, unless it alone is that group and has no data. */
    private void leaveHome(final long nowNs, final Situation own, final UUID group) {
        final UUID home = own.home();
        if (present(nowNs).anyMatch(peer -> peer.claims(home) && peer.isPrimary())) {
            return;
        }
        final List<MemberId> here = new ArrayList<>(List.of(self));
        contacts.forEach((id, peer) -> {
            if (isPresent(nowNs, peer) && peer.claims(home)) {
                here.add(id);
            }
        });
        if (!own.isPrimary() && !own.isMajority().test(here)) {
            choose(nowNs, group);
        } else if (own.data() == null && here.size() == 1) {
            outcome = Outcome.START_OVER;
        }
    }

    /** The link to {@code member} is up. */
    public void onLinked(final MemberId member) {
        contacts.computeIfAbsent(member, id -> new Contact()).isLinked = true;
        mayHaveOutdatedLinks = true;
    }

    /** The link to {@code member} is gone. */
    public void onUnlinked(final MemberId member) {
        final Contact peer = contacts.get(member);
        if (peer != null) {
            peer.isLinked = false;
        }
    }

    /** The members whose links are to be closed, since this node has chosen another group after it allowed them. */
    public List<MemberId> outdatedLinks() {
        if (!mayHaveOutdatedLinks) {
            return List.of();
        }
        mayHaveOutdatedLinks = false;
        return contacts.entrySet().stream().filter(each -> each.getValue().isLinked && each.getValue().allowedAt != choices)
            .map(Map.Entry::getKey).toList();
    }

    /** The linked peers have made a ring of a group that this node must not join: all links are closed, and judged anew. */
    void onForbiddenRing(final long nowNs) {
        choose(nowNs, null);
    }

    /** See {@link io.carillon.group.Group#strangers}. */
    List<Stranger> strangers(final long nowNs) {
        final List<Stranger> found = new ArrayList<>();
        for (final Contact peer : contacts.values()) {
            final GroupClaim claim = peer.claim;
            if (claim != null && peer.isRefused && peer.lastNs - peer.refusedSinceNs > PATIENCE_NS && isPresent(nowNs, peer)
                && (peer.isListed || !listsAnybody) && !peer.claims(NONE) && !peer.claims(claimed(situation.get())) && !isReplaced(peer)) {
                found.add(new Stranger(LinkHello.printable(peer.node), claim.group(), claim.isPrimary(),
                    peer.listsThis || claim.listing() == GroupClaim.Listing.NOBODY));
            }
        }
        return found;
    }

    /** A node that has given up its data is back under another id. */
    private boolean isReplaced(final Contact peer) {
        return contacts.values().stream().anyMatch(other -> other.node.equals(peer.node) && other.lastNs > peer.lastNs);
    }

    /** Tells whether {@code member} has lately been refused as a node of another group. */
    public boolean isStranger(final long nowNs, final MemberId member) {
        final Contact peer = contacts.get(member);
        return peer != null && peer.isRefused && isPresent(nowNs, peer);
    }

    /** Tells whether this node, or a node with which it has lately shaken hands, is of a group. */
    public boolean knowsGroup(final long nowNs) {
        return !claimed(situation.get()).equals(NONE) || present(nowNs).anyMatch(peer -> peer.claim != null && !peer.claims(NONE));
    }

    /** This node has been in a primary view during this stay, so it is not the process that came second with its id. */
    public void onPrimary() {
        wasPrimary = true;
    }

    /**
     * The process that came second cannot tell whether it is the copy or the original, and need not: either is a member in its own right if
     * the group lists its address, or if it still has the name under which the group knew the id, and the first process has not.
     */
    @Override
    public void onRefusedAsClone(final long nowNs, final Caller peer, final String running) {
        final GroupClaim claim = peer.claim();
        if (wasPrimary || claim == null || !claim.isPrimary() || outcome == Outcome.NEW_ID) {
            return;
        }
        twin = running;
        if (claim.listing() == GroupClaim.Listing.RECEIVER || hasFormerName() && !running.equals(name)) {
            outcome = Outcome.NEW_ID;
        } else if (nowNs - startNs > 2 * PATIENCE_NS) {
            outcome = Outcome.END; // every member has had the time to say that it lists this node
        }
    }

    /** After an orderly stop the newest configuration records the leave, and only the electorate before it has this member. */
    private boolean hasFormerName() {
        final Configuration latest = situation.get().latest();
        return latest != null && Stream.concat(Stream.of(latest.electorate()), latest.previous().stream())
            .flatMap(electorate -> electorate.votes().stream()).anyMatch(vote -> vote.id().equals(self) && vote.name().equals(name));
    }

    public Outcome outcome() {
        return outcome;
    }

    /** With {@link Outcome#NEW_ID} and {@link Outcome#END}: the node name of the running process that has this node's id. */
    public String twin() {
        return twin;
    }
}
