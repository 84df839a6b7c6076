// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.restore;

import io.carillon.backup.base.CopyDiffersException;
import io.carillon.backup.base.ServerPrograms;
import io.carillon.backup.base.ServerUser;
import io.carillon.backup.base.StepProgress;
import io.carillon.backup.feed.Branch;
import io.carillon.backup.repository.BaseManifest;
import io.carillon.backup.repository.Repository;
import io.carillon.backup.repository.RestorePoint;
import io.carillon.backup.repository.RestoreTarget;
import io.carillon.backup.repository.Timeline;
import io.carillon.backup.restore.RestoreRequest.Mode;
import io.carillon.backup.restore.RestoreState.Phase;
import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.View;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The course of {@code carillon restore}: it checks, claims the directory, continues or unpacks a base, replays, and releases the data. */
public final class Restore {
    private final RestoreRequest request;
    private final MachineSettings machine;
    private final StepProgress progress;
    private final RestoreDirectory directory;
    private final ServerUser user;
    private @Nullable ServerPrograms programs;
    private List<String> idleEvents = List.of();

    /** {@code data} is an absolute path. */
    public Restore(final RestoreRequest request, final Path data, final StepProgress progress) throws IOException {
        this.request = request;
        this.progress = progress;
        machine = MachineSettings.read(request.setup().serverOptions());
        user = machine.userFor(data);
        directory = new RestoreDirectory(data, user);
    }

    /** What the unfinished restore in {@code data} was begun with. Throws if that directory has other files. */
    public static Optional<RestoreRequest.Setup> setupIn(final Path data) throws IOException {
        return new RestoreDirectory(data, ServerUser.usual()).inspect().map(state -> state.setup);
    }

    /** Makes all checks, and changes nothing. */
    public RestoreResult plan() throws IOException {
        try (Repository repository = request.setup().open()) {
            final RestoreCourse course = new RestoreCourse(repository, request, inspect());
            final RestorePoint point = course.point();
            return result(check(course, point), point, false);
        }
    }

    /** A standby returns only when it is told to stop. */
    public RestoreResult run() throws IOException {
        try (directory) {
            final RestoreState earlier = inspect();
            if (request.mode() == Mode.FINISH_AS_IS) {
                return finishAsIs(Objects.requireNonNull(claim()));
            }
            try (Repository repository = request.setup().open()) {
                return run(new RestoreCourse(repository, request, earlier));
            }
        }
    }

    private RestoreResult run(final RestoreCourse course) throws IOException {
        // A standby that has data needs no base. A mistyped target is refused before it can stop a standby.
        final RestorePoint checked = request.mode() == Mode.FOLLOW && course.earlier() != null ? null : course.point();
        if (checked != null) {
            check(course, checked);
        }
        final RestoreState earlier = claim();
        // The standby has followed until now, perhaps beyond what was the archive's end.
        final RestorePoint point = finishes() && request.target() instanceof RestoreTarget.End ? course.point() : checked;
        if (earlier != null && earlier.phase == Phase.COMPLETE && point != null && point.seqno() == earlier.position
            && point.timeline().branch().equals(earlier.branch())) {
            return finishAsIs(earlier);
        }
        if (earlier != null) {
            try {
                course.requireContinuable(earlier, point);
                progress.say("Continuing with the data in " + directory.path());
                return replay(course, earlier, point == null ? course.timelineOf(earlier) : point.timeline(), point);
            } catch (final DataInDoubt doubt) {
                progress.say("Beginning again from a base, because " + doubt.getMessage());
            } catch (final CopyDiffersException differs) {
                progress.say("Beginning again from a base, because " + RestoreHalt.difference(earlier.base(), differs));
            }
        }
        RestorePoint fresh = point == null ? course.point() : point;
        while (true) {
            try {
                return fromBase(course, fresh, earlier);
            } catch (final CopyDiffersException differs) {
                final BaseManifest base = fresh.base();
                fresh = course.withEarlierBase(fresh).orElseThrow(() -> RestoreHalt.of(base, differs));
                progress.say("WARNING: " + RestoreHalt.difference(base, differs) + ". Beginning again from the base before it");
            }
        }
    }

    private RestoreResult fromBase(final RestoreCourse course, final RestorePoint fresh, final @Nullable RestoreState earlier)
        throws IOException {
        final RestoreState state = checkBase(fresh);
        if (earlier != null) {
            state.isStandby = earlier.isStandby;
            state.accepted.addAll(earlier.accepted);
        }
        remember(course, state);
        directory.unpack(state, course.repository(), launch(state).programs(), progress);
        return replay(course, state, fresh.timeline(), request.mode() == Mode.FOLLOW ? null : fresh);
    }

    private @Nullable RestoreState inspect() throws IOException {
        final RestoreState state = directory.inspect().orElse(null);
        final boolean isStandby = state != null && state.isStandby;
        if (isStandby && request.mode() == Mode.RESTORE) {
            throw new RestoreHalt(directory.path() + " has the data of a standby. Add --follow to continue it, or --finish to end it");
        }
        if (!isStandby && finishes()) {
            throw new RestoreHalt(directory.path() + " has no standby to finish. Name its directory with --datadir, or leave out --finish");
        }
        return state;
    }

    private boolean finishes() {
        return request.mode() == Mode.FINISH || request.mode() == Mode.FINISH_AS_IS;
    }

    /** Returns the state from which the restore would go on. */
    private RestoreState check(final RestoreCourse course, final RestorePoint point) throws IOException {
        final RestoreState earlier = course.earlier();
        if (earlier == null) {
            return checkBase(point);
        }
        try {
            course.requireContinuable(earlier, point);
            launch(earlier);
            return earlier;
        } catch (final DataInDoubt needsBase) {
            return checkBase(point);
        }
    }

    private RestoreState checkBase(final RestorePoint point) throws IOException {
        final RestoreState state = RestoreState.of(point.base(), request.skipped());
        launch(state);
        machine.requireFit(directory.path(), point.base().facts());
        directory.requireRoom(point.base());
        return state;
    }

    private ServerLaunch launch(final RestoreState state) throws IOException {
        final String named = request.setup().serverProgram();
        if (programs == null) {
            programs = ServerPrograms.find(state.base().facts().product(), named.isEmpty() ? null : Path.of(named),
                machine.options().text("basedir", "")).as(user);
        }
        programs.requireFit(state.base().facts());
        return new ServerLaunch(programs, machine, request.setup().serverOptions(), request.mode() == Mode.FOLLOW, request.port());
    }

    /** Takes the directory over, and returns its state as the last run has left it. */
    private @Nullable RestoreState claim() throws IOException {
        if (!directory.tryClaim()) {
            if (!finishes()) {
                throw new IOException("another carillon restore works in " + directory.path() + ". Wait for it, or stop it");
            }
            progress.say("Stopping the standby");
            do {
                directory.askToFinish();
                Pulse.pause();
            } while (!directory.tryClaim());
        }
        final RestoreState state = inspect();
        if (state != null) {
            LoneServer.removeOrphan(state.runtime);
        }
        return state;
    }

    private void remember(final RestoreCourse course, final RestoreState state) {
        state.targetMs = course.target() instanceof RestoreTarget.Time(Instant time) ? time.toEpochMilli() : 0;
        state.targetText = request.targetText();
        state.setup = request.setup();
        state.isStandby |= request.mode() == Mode.FOLLOW;
        state.accepted.addAll(request.accepted());
    }

    /** Without a point it follows the archive. */
    private RestoreResult replay(final RestoreCourse course, final RestoreState state, final Timeline timeline,
        final @Nullable RestorePoint point) throws IOException {
        remember(course, state);
        final ServerLaunch launch = launch(state);
        try (StopSignal signal = StopSignal.install(directory, progress); FedServer server = new FedServer(directory, state, launch)) {
            progress.say("Starting " + launch.programs().server().path());
            course.continueAt(state, server.start(), point);
            final Branch first = state.branch();
            // A standby outgrows its timeline when the cluster restarts.
            final ArchiveCursor.Source archive = new ArchiveCursor.Source(seqno -> (point != null || state.branch().equals(first) ? timeline
                : course.timelineOf(state)).read(seqno), point == null, () -> {
                    server.watch();
                    signal.throwIfAsked();
                }, progress);
            try (Replay replay = new Replay(server, state, archive, launch.isMySql())) {
                replay.begin();
                if (point == null) {
                    final int port = launch.port(directory.path());
                    progress.say("The standby follows " + course.repository() + " from seqno " + server.fed() + ". It answers reads at "
                        + server.process().socket() + (port == 0 ? "" : " and on port " + port));
                    new Standby(replay, state, archive, request.delay()).follow();
                } else {
                    replay.reach(point, request.target() instanceof RestoreTarget.End);
                    complete(server, state);
                }
            }
        } catch (final StopSignal.StopAsked stopped) {
            if (point != null || stopped.getSuppressed().length > 0) {
                throw stopped;
            }
        }
        return result(state, point, state.phase == Phase.COMPLETE);
    }

    private RestoreResult finishAsIs(final RestoreState state) throws IOException {
        if (state.phase == Phase.COMPLETE) {
            directory.release();
            return result(state, null, true);
        }
        final FeedNews.ApplyFailure failure = state.unconfirmed;
        if (failure != null && !request.accepted().contains(failure.seqno())) {
            throw DdlOutcomes.differs(failure.seqno(), "has failed on the standby, and is not known to have failed in the cluster.");
        }
        try (FedServer server = new FedServer(directory, state, launch(state))) {
            RestoreCourse.requireExact(state);
            if (server.start() < state.base().facts().consistentSeqno()) {
                throw new DataInDoubt("the base needs the write sets up to seqno " + state.base().facts().consistentSeqno());
            }
            server.admit(new View(Gtid.UNDEFINED, 1, View.Status.PRIMARY, -1, state.protocol, List.of()));
            complete(server, state);
        } catch (final DataInDoubt doubt) {
            throw new IOException("the standby's data is not known to be a state of the cluster, because " + doubt.getMessage()
                + ". Leave out --as-is, so that the restore uses the archive", doubt);
        }
        return result(state, null, true);
    }

    private void complete(final FedServer server, final RestoreState state) throws IOException {
        idleEvents = server.sql().idleEvents();
        progress.say("Stopping the server");
        server.stop();
        state.phase = Phase.COMPLETE;
        directory.save(state);
        directory.release();
    }

    private RestoreResult result(final RestoreState state, final @Nullable RestorePoint point, final boolean isComplete) {
        return new RestoreResult(directory.path().toString(), state.base().facts().product(),
            (point == null ? state.branch() : point.timeline().branch()).toString(), state.base().id(),
            point == null ? state.position : point.seqno(),
            point == null || point.timeMs() == 0 ? null : Instant.ofEpochMilli(point.timeMs()).toString(), isComplete,
            state.skipped.stream().sorted().toList(), idleEvents);
    }
}
