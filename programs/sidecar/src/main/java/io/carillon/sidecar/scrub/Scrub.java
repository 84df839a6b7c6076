// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.scrub;

import io.carillon.wsrep.Suspect;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member's part in the scrub. The member with the lowest id starts the worker and gives it orders; all members keep what it finds.
 * Nothing here is ordered by the group. Two workers at once only cost load, and a message that is lost is made up for by the next round.
 *
 * <p><b>Threading:</b> one thread, but {@link #state} from any.
 */
public final class Scrub {
    private static final Logger LOG = LoggerFactory.getLogger(Scrub.class);
    private static final long BEAT_FRESH_NS = TimeUnit.SECONDS.toNanos(5);
    private static final long LONGEST_SETTLING_MS = TimeUnit.MINUTES.toMillis(5);
    /** For MariaDB's own tests, which count the server's sessions, and replace all provider options. */
    private static final @Nullable Long SETTLING_MS = Long.getLong("carillon.scrub.settling_ms");
    private static final long LONGEST_RECHECK_MS = TimeUnit.HOURS.toMillis(1);
    /** An idle worker stays for the next DDL statement, since its start costs about a second of processor time. */
    private static final long LINGER_NS = TimeUnit.SECONDS.toNanos(60);

    /**
     * This member as the engine has last seen it.
     *
     * @param cluster its UUID; empty before the first view.
     * @param members the name of each member that has a server, by its id; none outside of a primary view.
     * @param isFit whether this member's server may be compared: it is in sync, and neither locked nor in long DDL.
     */
    public record Standing(String cluster, String self, Map<String, String> members, boolean isFit, boolean isOn, long periodMs,
        int loadPercent) {
    }

    /** The process that compares. */
    public interface Worker {
        long pid();

        /** Empty while it runs. */
        OptionalInt exitStatus();

        void end();
    }

    /** What the scrub needs of its sidecar. */
    public interface Host {
        void send(String member, byte[] payload);

        Worker startWorker() throws IOException;

        long nowNs();

        long nowMs();
    }

    private record Heard(ScrubPayloads.Beat beat, long atNs) {
    }

    private final Host host;
    private final RecordFile file;
    private final SuspectQueue suspects = new SuspectQueue();
    private final Map<String, Heard> heard = new HashMap<>();
    private Standing standing = new Standing("", "", Map.of(), false, false, 1, 1);
    private ScrubRecord record = ScrubState.NONE.record();
    private @Nullable Worker worker;
    private boolean isWorkerIdle;
    private long busyNs;
    private long membersChangedNs;
    private long recheckedNs;
    private final long startedNs;
    private long nextStartNs;
    private volatile ScrubState state = ScrubState.NONE;

    public Scrub(final Path stateDirectory, final Host host) {
        this.host = host;
        file = new RecordFile(stateDirectory);
        startedNs = host.nowNs();
        nextStartNs = startedNs;
    }

    public ScrubState state() {
        return state;
    }

    /** To be called each second. */
    public void tick(final Standing now) {
        final boolean haveMembersChanged = !now.members().equals(standing.members());
        standing = now;
        if (!now.cluster().isEmpty() && !now.cluster().equals(record.cluster())) {
            endWorker();
            record = file.read(now.cluster());
        }
        membersChangedNs = haveMembersChanged ? host.nowNs() : membersChangedNs;
        if (haveMembersChanged || msSince(recheckedNs) >= Math.min(now.periodMs(), LONGEST_RECHECK_MS)) { // a snapshot may have helped
            recheckedNs = host.nowNs();
            record.differences().forEach(known -> suspects.add(known.suspect(), recheckedNs));
        }
        final ScrubPayloads.Beat own = new ScrubPayloads.Beat(now.isOn(), now.isFit(), worker != null && !isWorkerIdle, record.revision());
        heard.put(now.self(), new Heard(own, host.nowNs()));
        heard.values().removeIf(each -> host.nowNs() - each.atNs > BEAT_FRESH_NS);
        broadcast(ScrubPayloads.encode(own));
        tendWorker();
        publish();
    }

    /** Takes what this member's server has reported. */
    public void suspect(final List<Suspect> reported) {
        broadcast(ScrubPayloads.encode(reported));
        reported.forEach(this::enqueue);
    }

    public static boolean isPayload(final byte[] payload) {
        return payload.length > 0 && payload[0] >= ScrubPayloads.BEAT && payload[0] <= ScrubPayloads.RECORD;
    }

    /** Takes a payload for which {@link #isPayload} holds. */
    public void onPayload(final String from, final byte[] payload) {
        if (!standing.members().containsKey(from)) {
            return;
        }
        ScrubPayloads.beat(payload).ifPresent(beat -> {
            heard.put(from, new Heard(beat, host.nowNs()));
            if (beat.revision() < record.revision()) {
                host.send(from, ScrubPayloads.encode(record));
            }
        });
        ScrubPayloads.suspects(payload).forEach(this::enqueue);
        try {
            ScrubPayloads.record(payload).filter(told -> told.cluster().equals(record.cluster()) && told.revision() > record.revision())
                .ifPresent(this::adopt);
        } catch (final IOException e) {
            LOG.debug("the scrub's record from {} cannot be read", from, e);
        }
    }

    /** Takes news from the admin socket. Only the answer to a poll means something. */
    public ScrubOrder hear(final ScrubNews news) {
        if (news instanceof ScrubNews.Poll poll) {
            return order(poll);
        }
        if (news instanceof ScrubNews.Suspected(Suspect suspect)) {
            suspect(List.of(suspect));
            return ScrubOrder.PAUSE;
        }
        final ScrubRecord changed = record.after(news, host.nowMs());
        if (changed != record) {
            adopt(changed);
            broadcast(ScrubPayloads.encode(changed));
        }
        return ScrubOrder.PAUSE;
    }

    public void close() {
        endWorker();
    }

    /** The statement may also have removed a known difference. */
    private void enqueue(final Suspect suspect) {
        suspects.add(suspect, host.nowNs());
        record.differences().stream().map(KnownDifference::suspect)
            .filter(known -> !known.withRows() || suspect.covers(known.database(), known.table()))
            .forEach(known -> suspects.add(known, host.nowNs()));
    }

    private void adopt(final ScrubRecord changed) {
        changed.differences().stream().filter(found -> record.differences().stream().noneMatch(found::isSameAs))
            .forEach(found -> LOG.warn("The scrub has found a difference. {}. 'carillon repair' shows how to remove it", found.text()));
        record = changed;
        file.write(changed);
        publish();
    }

    private void broadcast(final byte[] payload) {
        standing.members().keySet().stream().filter(member -> !member.equals(standing.self()))
            .forEach(member -> host.send(member, payload));
    }

    private void tendWorker() {
        final OptionalInt status = worker == null ? OptionalInt.empty() : worker.exitStatus();
        if (status.isPresent()) {
            worker = null;
            fail("its worker has exited with status " + status.getAsInt());
        }
        if (!standing.members().isEmpty() && !leads()) {
            endWorker();
            suspects.dropOld(host.nowNs());
        } else if (worker == null && obstacle().isEmpty() && host.nowNs() - nextStartNs >= 0 && hasWork()) {
            try {
                worker = host.startWorker();
                isWorkerIdle = false;
                busyNs = host.nowNs();
            } catch (final IOException e) {
                fail("its worker cannot be started: " + e.getMessage());
            }
        }
    }

    private void fail(final String reason) {
        nextStartNs = host.nowNs() + TimeUnit.MILLISECONDS.toNanos(settlingMs());
        hear(new ScrubNews.Failure(reason));
    }

    private void endWorker() {
        if (worker != null) {
            worker.end();
            worker = null;
        }
    }

    private ScrubOrder order(final ScrubNews.Poll poll) {
        if (worker == null || worker.pid() != poll.pid()) {
            return ScrubOrder.EXIT;
        }
        final boolean mayWork = obstacle().isEmpty();
        isWorkerIdle = poll.isIdle() && !(mayWork && hasWork());
        busyNs = isWorkerIdle ? busyNs : host.nowNs();
        if (host.nowNs() - busyNs >= LINGER_NS) {
            worker = null;
            return ScrubOrder.EXIT;
        }
        return !mayWork ? ScrubOrder.PAUSE : new ScrubOrder(ScrubOrder.Action.WORK, standing.members(), suspects.takeRipe(host.nowNs()),
            record.isRoundDue(host.nowMs(), standing.periodMs()), standing.loadPercent(), settlingMs());
    }

    private boolean hasWork() {
        return suspects.hasRipe(host.nowNs()) || record.isRoundDue(host.nowMs(), standing.periodMs());
    }

    private boolean leads() {
        return Collections.min(standing.members().keySet()).equals(standing.self()) && membersThat(beat -> !beat.isOn()).isEmpty();
    }

    /** After a change of members the servers have cold caches, and more restarts may follow. */
    private long settlingMs() {
        return SETTLING_MS != null ? SETTLING_MS : Math.min(standing.periodMs() / 10, LONGEST_SETTLING_MS);
    }

    /** Why no worker may compare now, as {@link ScrubState#activity}; empty if one may. */
    private String obstacle() {
        final String off = membersThat(beat -> !beat.isOn());
        final String silent = names(member -> !heard.containsKey(member));
        final String unfit = membersThat(beat -> !beat.isFit());
        if (!off.isEmpty()) {
            return ScrubState.TURNED_OFF + off;
        }
        if (standing.members().size() < 2) {
            return standing.members().isEmpty() ? "waits for a primary view" : "waits for a second server";
        }
        if (!silent.isEmpty()) {
            return "waits for " + silent + ", which must have this version of Carillon";
        }
        if (!unfit.isEmpty()) {
            return "waits until " + unfit + " is synced, and has neither a backup's lock nor long DDL";
        }
        return msSince(membersChangedNs) < settlingMs() ? "waits until the members have not changed for a while" : "";
    }

    private String membersThat(final Predicate<ScrubPayloads.Beat> say) {
        return names(member -> Optional.ofNullable(heard.get(member)).map(Heard::beat).filter(say).isPresent());
    }

    private String names(final Predicate<String> isMeant) {
        return standing.members().entrySet().stream().filter(member -> isMeant.test(member.getKey())).map(Map.Entry::getValue).sorted()
            .collect(Collectors.joining(", "));
    }

    private long msSince(final long timeNs) {
        return TimeUnit.NANOSECONDS.toMillis(host.nowNs() - timeNs);
    }

    private void publish() {
        final String obstacle = obstacle();
        final String working = membersThat(ScrubPayloads.Beat::works);
        final boolean isMeantToRun = standing.members().size() > 1 && membersThat(beat -> !beat.isOn()).isEmpty();
        final boolean isOverdue = record.revision() > 0 ? record.isOverdue(host.nowMs(), standing.periodMs())
            : msSince(startedNs) / 2 > standing.periodMs(); // no worker has ever run
        state = new ScrubState(record, !obstacle.isEmpty() ? obstacle : working.isEmpty() ? "waits for its next round"
            : "is running on " + working, isMeantToRun && isOverdue);
    }
}
