// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import io.carillon.group.RingReport;
import io.carillon.mysql.ipc.ServerNotices;
import io.carillon.sidecar.admin.ConflictsStatus;
import io.carillon.sidecar.admin.NodeSample;
import io.carillon.wsrep.ClusterMember;
import io.carillon.wsrep.NodeState;
import io.carillon.wsrep.SessionGroup;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Puts the {@link Overview} together. */
final class OverviewBuilder {
    static final int CONFLICTS_MAX = 20;
    private static final int TABLES_MAX = 10;
    /** The sizes of files only estimate a snapshot, which must not look complete before it is. */
    private static final double SNAPSHOT_SHARE_MAX = 0.99;

    private final ClusterFacts facts;
    private final NodeSample sample;
    private final List<Overview.Problem> problems;

    OverviewBuilder(final ClusterFacts facts) {
        this.facts = facts;
        sample = facts.sample();
        problems = Diagnosis.of(facts);
    }

    Overview build(final String page, final List<Overview.Event> history) {
        final Level worst = worst(problem -> true);
        final Level level = !facts.takesWrites() || worst == Level.ERROR ? Level.ERROR
            : facts.failuresSurvived() == 0 || worst == Level.WARNING ? Level.WARNING : Level.OK;
        final ConflictsStatus conflicts = sample.conflicts();
        return new Overview(facts.timeMs(), sample.ring().cluster(), sample.status().node(), page, facts.sentence(), level,
            facts.takesWrites(), facts.failuresSurvived(), problems, members(), links(),
            facts.members().stream().map(this::transfer).flatMap(Optional::stream).toList(), conflicts(),
            conflicts == null ? List.of() : conflicts.tables().stream().limit(TABLES_MAX).toList(), sessions(), history,
            ScrubDiagnosis.summary(facts), BackupDiagnosis.of(facts).summary());
    }

    private Level worst(final Predicate<Overview.Problem> counts) {
        return problems.stream().filter(counts).map(Overview.Problem::level).findFirst().orElse(Level.OK);
    }

    private Stream<MemberReport> reports() {
        return facts.members().stream().map(SeenMember::report).filter(Objects::nonNull);
    }

    private List<Overview.Member> members() {
        final boolean hasEndpoints = reports().anyMatch(MemberReport::hasEndpoint);
        return Stream.concat(facts.members().stream().map(member -> member(member, hasEndpoints)),
                facts.missing().stream().map(one -> new Overview.Member(one.name(), one.id(), "Missing", Level.ERROR, false, true, 0, false,
                    false, false, one.address(), "", "", -1, -1, -1, 0, -1, -1, Map.of(), null, "")))
            .sorted(Comparator.comparing(Overview.Member::name)).toList();
    }

    private Overview.Member member(final SeenMember member, final boolean hasEndpoints) {
        final RingReport.Member ring = member.ring();
        final Optional<ClusterMember> ordered = Optional.ofNullable(member.ordered());
        final Optional<MemberReport> report = Optional.ofNullable(member.report());
        final Level worst = worst(problem -> problem.node().equals(member.name()));
        final Level level = worst != Level.OK || member.is(NodeState.SYNCED) || member.isArbitrator() ? worst
            : ordered.isEmpty() ? Level.WARNING : Level.NOTE;
        return new Overview.Member(member.name(), ring.id(), member.state(), level, ring.self(), false, ring.weight(),
            ordered.isPresent() && ring.id().equals(sample.view().writer()), ring.holder(),
            member.isDraining(), address(member),
            ordered.map(ClusterMember::product).orElse(""), report.map(MemberReport::version).orElse(""), member.lag(),
            report.map(MemberReport::lagSeconds).orElse(-1.0),
            hasEndpoints && !member.isArbitrator() ? clients(member) : -1, member.clockOffsetMs(),
            report.map(one -> one.disks().logFreeBytes()).orElse(-1L), report.map(one -> one.disks().logReachSeconds()).orElse(-1L),
            report.map(MemberReport::settings).orElse(Map.of()),
            report.map(MemberReport::curve).filter(curve -> !curve.isEmpty()).map(List::getLast).orElse(null),
            member.notices().replica() == ServerNotices.Replica.NONE ? "" : member.notices().replica().name().toLowerCase(Locale.ROOT));
    }

    /** MariaDB says AUTO or port 0 if it listens on all addresses; the host at which its peers reach it is of more use. */
    private String address(final SeenMember member) {
        final String incoming = member.ordered() == null ? "" : member.ordered().incoming();
        return !incoming.isEmpty() && !incoming.equals("AUTO") ? incoming.replaceFirst(":0$", "")
            : reports().flatMap(report -> report.links().stream()).filter(link -> link.to().equals(member.name()) && link.network() == 0)
                .map(link -> link.address().replaceFirst(":\\d+$", "")).findFirst().orElse("");
    }

    private int clients(final SeenMember member) {
        return reports().flatMap(report -> report.sessions().stream()).filter(group -> group.server().equals(member.name()))
            .mapToInt(SessionGroup::count).sum();
    }

    private List<Overview.Link> links() {
        final Set<String> gone = facts.missing().stream().map(MissingMember::name).collect(Collectors.toSet());
        return Stream.concat(reports().flatMap(report -> report.links().stream()).filter(link -> !gone.contains(link.to())),
                facts.missing().stream().map(one -> new Overview.Link(sample.status().node(), one.name(), 0, one.address(), "down", -1,
                    one.failure().isEmpty() ? one.cause() : one.failure())))
            .sorted(Comparator.comparing(Overview.Link::from).thenComparing(Overview.Link::to)).toList();
    }

    private Optional<Overview.Transfer> transfer(final SeenMember member) {
        final MemberReport report = member.report();
        if (member.is(NodeState.JOINER)) {
            return Optional.of(snapshot(member, report));
        }
        if (!member.is(NodeState.JOINED) || member.lag() <= 0) {
            return Optional.empty();
        }
        final long done = report == null ? 0 : report.transfer().caughtUp();
        return Optional.of(new Overview.Transfer(member.name(), "catch-up", "", done, done + member.lag(),
            report == null ? -1 : report.transfer().secondsLeft()));
    }

    private Overview.Transfer snapshot(final SeenMember joiner, final @Nullable MemberReport report) {
        final Optional<SeenMember> donor = facts.donorOf(joiner);
        final long total = donor.map(SeenMember::report).map(given -> given.transfer().donatedBytes()).orElse(-1L);
        final long received = report == null ? -1 : report.transfer().receivedBytes();
        final long done = total > 0 ? Math.min(received, (long) (total * SNAPSHOT_SHARE_MAX)) : received;
        final long receivingMs = report == null ? 0 : report.transfer().receivingMs();
        return new Overview.Transfer(joiner.name(), "snapshot", donor.map(SeenMember::name).orElse(""), done, total,
            total > 0 && done > 0 && receivingMs >= 1000 ? (long) Math.ceil((total - done) * (receivingMs / 1e3) / done) : -1);
    }

    /** Every node knows the conflicts that certification finds, but only the loser's node knows the row. */
    private List<ConflictsStatus.Conflict> conflicts() {
        final Map<Object, ConflictsStatus.Conflict> distinct = new HashMap<>();
        reports().flatMap(report -> report.conflicts().stream()).forEach(conflict -> distinct.merge(
            conflict.forced() ? conflict : conflict.loser().seqno(), conflict, (one, other) -> one.key().isEmpty() ? other : one));
        return distinct.values().stream().sorted(Comparator.comparingLong(ConflictsStatus.Conflict::atMs).reversed()).limit(CONFLICTS_MAX)
            .toList();
    }

    private List<Overview.Sessions> sessions() {
        final List<Overview.Sessions> sessions = new ArrayList<>();
        for (final SeenMember member : facts.members()) {
            final MemberReport report = member.report();
            if (report != null && report.hasEndpoint()) {
                sessions.add(new Overview.Sessions(member.name(), report.sessions()));
            }
        }
        return sessions;
    }
}
