// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.setup.roster;

import com.google.protobuf.ByteString;
import io.carillon.setup.roster.RosterMessages.Application;
import io.carillon.setup.roster.RosterMessages.MemberRecord;
import io.carillon.setup.roster.RosterMessages.Place;
import io.carillon.setup.roster.RosterMessages.Reply;
import io.carillon.setup.roster.RosterMessages.Request;
import io.carillon.setup.roster.RosterMessages.Role;
import io.carillon.setup.roster.RosterMessages.RosterEntry;
import io.carillon.setup.roster.RosterMessages.Welcome;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** Machines with the real code of the roster, on a simulated disk, network and clock. Without an {@link #interleaving} nothing fails. */
final class RosterWorld {
    static final Welcome WELCOME = Welcome.newBuilder().putFiles("key", ByteString.copyFromUtf8("secret")).build();

    final Random random;
    final List<Computer> computers = new ArrayList<>();
    long nowMs = TimeUnit.DAYS.toMillis(20_000);
    /** Runs before and after each write and each message. It may let other tasks run, or throw. */
    Hook interleaving = () -> { };
    /** Plants a bug in whoever stores a record. */
    UnaryOperator<MemberRecord> onWrite = own -> own;
    final Set<Set<Computer>> cuts = new HashSet<>();

    interface Hook {
        void run() throws IOException;
    }

    RosterWorld(final long seed) {
        random = new Random(seed);
    }

    Computer add() {
        computers.add(new Computer("n" + (computers.size() + 1)));
        return computers.getLast();
    }

    Computer found(final String... awaited) throws IOException {
        final Computer first = add();
        first.member.found("shop", RosterEntry.newBuilder().setName(first.name).setRole(Role.NODE).setPlace(first.place).build(),
            RosterMember.USUAL_LIFETIME, List.of(awaited));
        return first;
    }

    Computer joined(final Computer sponsor, final Role role) throws IOException {
        final Computer next = add();
        next.join(sponsor.token(role, 1));
        return next;
    }

    /** Lets the running members exchange rosters until nothing changes. */
    void settle() throws IOException {
        for (List<MemberRecord> before = List.of(); !before.equals(records());) {
            before = records();
            for (final Computer computer : computers) {
                if (computer.isUp && computer.isMember()) {
                    computer.tick();
                }
            }
        }
    }

    List<MemberRecord> records() {
        return computers.stream().map(computer -> computer.disk).toList();
    }

    final class Computer implements MemberStore, RosterNetwork {
        final String name;
        final Place place;
        final RosterMember member = new RosterMember(this, new ToySignatures(random), this, () -> Instant.ofEpochMilli(nowMs));
        Sponsor sponsor = new Sponsor(member, server -> WELCOME);
        MemberRecord disk = MemberRecord.getDefaultInstance();
        boolean isUp = true;

        private Computer(final String name) {
            this.name = name;
            place = Rosters.place(name, 4567);
        }

        boolean isMember() {
            return disk.getRoster().containsMembers(disk.getId());
        }

        Identity shown() {
            return new Identity(disk.getId(), disk.getLink().getCertificate());
        }

        boolean accepts(final Computer other) {
            return other.shown().entryIn(disk.getRoster()).isPresent();
        }

        void restart() {
            sponsor = new Sponsor(member, server -> WELCOME);
            isUp = true;
        }

        void tick() throws IOException {
            member.advance();
            new Gossip(member).withAll();
        }

        JoinToken token(final Role role, final int uses) throws IOException {
            return new TokenMaker(member).make(role, uses, TokenMaker.USUAL_LIFETIME);
        }

        Application application() {
            return Application.newBuilder().setName(name).setPlace(place).build();
        }

        Reply join(final JoinToken token) throws IOException {
            return new Applicant(member, token).enrol(application());
        }

        @Override
        public MemberRecord read() {
            return disk;
        }

        @Override
        public MemberRecord update(final Change<MemberRecord> change) throws IOException {
            interleaving.run();
            requireUp();
            disk = onWrite.apply(change.of(disk));
            return disk;
        }

        private void requireUp() throws IOException {
            if (!isUp) {
                throw new IOException(name + " is down");
            }
        }

        @Override
        public Reply call(final MemberRecord caller, final Place to, final Judge judge, final Request request) throws IOException {
            final Computer callee = computers.stream().filter(other -> other.place.equals(to)).findAny()
                .orElseThrow(() -> new IOException("no such host"));
            requireUp();
            callee.requireUp();
            if (callee == this || !callee.disk.hasRoster() || cuts.contains(Set.of(this, callee))) {
                throw new IOException("no connection");
            }
            judge.check(callee.shown(), callee.disk.getRoster().containsRemoved(caller.getId()));
            final Reply reply = callee.sponsor.answer(new Identity(caller.getId(), caller.getLink().getCertificate()), request);
            interleaving.run();
            callee.requireUp();
            return reply;
        }

        @Override
        public void probe(final Place to) throws IOException {
            throw new IOException("a firewall drops it");
        }

        @Override
        public void runAll(final List<Runnable> tasks) {
            tasks.forEach(Runnable::run);
        }
    }
}
