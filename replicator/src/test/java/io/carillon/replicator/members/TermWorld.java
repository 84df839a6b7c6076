// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.replicator.members;

import io.carillon.group.MemberId;
import io.carillon.replicator.message.Control;
import io.carillon.wsrep.TermGate;
import io.carillon.wsrep.WriterTerm;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * Three members with the real {@link Terms}, {@link OwnTerm} and {@link TermGate} on one order, in which a seed decides what is late: a
 * message, a member's reading of the log, a server's applier, an endpoint's view. Endpoints are as bad as one that hangs can be: they act
 * on old views, and a connection with a seat commits at any later time.
 */
final class TermWorld {
    /** What the search must notice. */
    enum Bug { NONE, NO_FENCE, BEGINS_BEFORE_IT_HAS_APPLIED, VIEW_FORGETS_CLAIMS, IGNORES_OTHER_TERMS }

    private static final long STEP_NS = 20_000_000L;
    private static final int CONNECTIONS = 6;

    private sealed interface Entry {
    }

    private record View(Set<MemberId> members, Set<MemberId> claimants) implements Entry {
    }

    /** Stands for all that makes {@link WriterRule} name another member. */
    private record Named(MemberId writer) implements Entry {
    }

    /** {@code released}: how far the sender's server was. */
    private record Said(MemberId from, Control.Term term, long released) implements Entry {
    }

    private record Commit(Connection connection) implements Entry {
    }

    private static final class Connection {
        final Member at;
        final int seat;
        final int id;
        final long term;
        boolean isCommitting;

        Connection(final Member at, final int seat, final int id, final long term) {
            this.at = at;
            this.seat = seat;
            this.id = id;
            this.term = term;
        }
    }

    private final class Member implements OwnTerm.Gate {
        final MemberId id;
        final Terms terms = new Terms();
        final OwnTerm own = new OwnTerm(this);
        final TermGate gate = TermGate.unshared();
        final Set<Long> fenced = new HashSet<>();
        final ArrayDeque<Entry> offers = new ArrayDeque<>();
        MemberId writer = MemberId.NONE;
        OwnTerm.Server server = OwnTerm.Server.DRAINED;
        boolean seesItselfIn;
        int cursor;
        int released;
        int seats;

        Member(final int number) {
            id = new MemberId(1, number);
        }

        @Override
        public void admit(final long term) {
            gate.admit(term, new UUID(1, 1));
        }

        @Override
        public boolean isInUse() {
            return gate.isInUse();
        }

        @Override
        public void shut() {
            final List<Long> left = gate.shut();
            fenced.addAll(bug == Bug.NO_FENCE ? List.of() : left);
        }

        void read() {
            switch (log.get(cursor++)) {
                case View view -> {
                    terms.view(cursor, view.claimants);
                    own.view();
                    seesItselfIn = view.members.contains(id);
                }
                case Named named -> writer = named.writer;
                case Said said when said.from.equals(id) -> own.ownOrdered(said.term, terms.ordered(cursor, said.from, said.term));
                case Said said -> {
                    terms.ordered(cursor, said.from, said.term);
                    hear(said);
                }
                case Commit _ -> {
                    // for the applier
                }
            }
        }

        void hear(final Said said) {
            if (bug != Bug.IGNORES_OTHER_TERMS) {
                own.otherOrdered(said.term);
            }
        }

        void act() {
            final Control.Term next = !seesItselfIn ? null
                : own.next(terms, id, writer, server, cursor, bug == Bug.BEGINS_BEFORE_IT_HAS_APPLIED ? Long.MAX_VALUE : released, nowNs);
            if (next != null) {
                offers.add(new Said(id, next, released));
            }
        }

        /** As the sidecar does before the ring offers its write sets again after a view. */
        void revise() {
            for (final Entry unread : log.subList(cursor, log.size())) {
                if (unread instanceof Said said && !said.from.equals(id)) {
                    hear(said);
                }
            }
            offers.removeIf(offer -> offer instanceof Commit commit && fenced.contains((long) commit.connection.id));
        }
    }

    private final Random random;
    private final Bug bug;
    private final List<Member> all = List.of(new Member(1), new Member(2), new Member(3));
    private final List<Entry> log = new ArrayList<>();
    private final Terms truth = new Terms();
    /** What endpoints were told after each entry. */
    private final List<WriterTerm> shown = new ArrayList<>();
    private final List<Connection> connections = new ArrayList<>();
    private List<Member> inView = all;
    private int viewIndex;
    private long nowNs;
    private int ids;
    private long lastBegun;
    private int lastCommit;
    int termsBegun;
    int commits;

    TermWorld(final long seed, final Bug bug) {
        random = new Random(seed);
        this.bug = bug;
        view(all);
        append(new Named(all.getFirst().id));
    }

    /** Throws {@link AssertionError} where two servers write at once, or the group finds no writer after the last fault. */
    void run(final int steps) {
        for (int step = 0; step < steps; step++) {
            if (random.nextInt(40) == 0) {
                disturb();
            }
            step();
        }
        view(all);
        final Member writer = any(all);
        append(new Named(writer.id));
        for (int step = 0; step < steps; step++) {
            step();
        }
        if (truth.shown().phase() != WriterTerm.Phase.OPEN || !truth.shown().holder().equals(writer.id.toString())) {
            throw new AssertionError("the named writer does not begin: " + truth.shown());
        }
    }

    private <T> T any(final List<T> of) {
        return of.get(random.nextInt(of.size()));
    }

    private void disturb() {
        final Member member = any(all);
        switch (random.nextInt(6)) {
            case 0 -> view(all);
            case 1 -> view(all.stream().filter(other -> other != member).toList());
            case 2 -> member.server = any(List.of(OwnTerm.Server.values()));
            default -> append(new Named(random.nextInt(8) == 0 ? MemberId.NONE : any(inView).id));
        }
    }

    private void view(final List<Member> members) {
        final Set<MemberId> claimants = members.stream().filter(member -> member.own.claims() && bug != Bug.VIEW_FORGETS_CLAIMS)
            .map(member -> member.id).collect(Collectors.toSet());
        members.forEach(Member::revise);
        inView = members;
        append(new View(members.stream().map(member -> member.id).collect(Collectors.toSet()), claimants));
        viewIndex = log.size();
    }

    private void step() {
        nowNs += STEP_NS;
        final Member member = any(all);
        final boolean isIn = inView.contains(member);
        switch (random.nextInt(6)) {
            case 0, 1 -> {
                for (int more = random.nextInt(6); isIn && more > 0 && member.cursor < log.size(); more--) {
                    member.read();
                }
                member.act();
            }
            case 2 -> member.released += random.nextInt(member.cursor - member.released + 1);
            case 3 -> {
                if (isIn && !member.offers.isEmpty()) {
                    append(member.offers.remove());
                }
            }
            case 4 -> join();
            default -> use();
        }
    }

    private void join() {
        final WriterTerm seen = shown.get(Math.max(0, shown.size() - 1 - random.nextInt(4) * random.nextInt(4)));
        for (final Member member : all) {
            if (connections.size() < CONNECTIONS && seen.holder().equals(member.id.toString())
                && member.gate.take(member.seats, seen.number(), ++ids)) {
                connections.add(new Connection(member, member.seats++, ids, seen.number()));
            }
        }
    }

    private void use() {
        if (connections.isEmpty()) {
            return;
        }
        final Connection connection = any(connections);
        final Member at = connection.at;
        final int choice = random.nextInt(8);
        if (at.fenced.contains((long) connection.id)) {
            connections.remove(connection);
        } else if (choice == 0) {
            at.gate.abandon(connection.seat); // and its statement runs on
        } else if (connection.isCommitting) {
            return;
        } else if (choice < 3) {
            at.gate.free(connection.seat);
            connections.remove(connection);
        } else if (!inView.contains(at) || at.cursor >= viewIndex) { // a member that knows of a view reads up to it before it sends
            connection.isCommitting = true;
            at.offers.add(new Commit(connection));
        }
    }

    private void append(final Entry entry) {
        log.add(entry);
        switch (entry) {
            case View view -> truth.view(log.size(), view.claimants);
            case Said said -> {
                if (truth.ordered(log.size(), said.from, said.term) && said.term.step() != Control.Term.Step.END) {
                    judge(said);
                }
            }
            case Commit(Connection connection) -> {
                if (connection.term != lastBegun) {
                    throw new AssertionError("a transaction of term " + connection.term + " commits after term " + lastBegun + " began");
                }
                connection.isCommitting = false;
                lastCommit = log.size();
                commits++;
            }
            case Named _ -> {
                // each member follows when it reads this
            }
        }
        shown.add(truth.shown());
    }

    private void judge(final Said said) {
        if (said.term.step() == Control.Term.Step.BEGIN) {
            if (said.released < lastCommit) {
                throw new AssertionError("a term begins at a server that has " + said.released + " of " + lastCommit);
            }
            lastBegun = said.term.number();
            termsBegun++;
        } else if (said.term.number() != lastBegun) {
            throw new AssertionError("term " + said.term.number() + " goes on after term " + lastBegun + " began");
        }
    }
}
