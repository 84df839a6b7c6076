// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.verify;

import io.carillon.backup.base.DataSettings;
import io.carillon.backup.base.ServerPrograms;
import io.carillon.backup.base.StepProgress;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.repository.ArchiveReader;
import io.carillon.backup.repository.BaseManifest;
import io.carillon.backup.repository.Repository;
import io.carillon.backup.repository.RestorePoint;
import io.carillon.backup.repository.RestoreTarget;
import io.carillon.backup.repository.Timeline;
import io.carillon.backup.repository.UnfitKeyException;
import io.carillon.backup.repository.Verification;
import io.carillon.backup.restore.ScratchServer;
import io.carillon.backup.restore.ScratchSpace;
import io.carillon.check.rows.LocalTables;
import io.carillon.sidecar.monitor.Units;
import io.carillon.sql.StepFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Restores the last base but one, replays the archive up to the last base, and compares the result with that base. The two have come to
 * that seqno by different ways, so equal data proves both bases and the archive between them.
 */
public final class BackupVerifier {
    /** Starts a scratch server as the operator wants it. */
    public interface Starter {
        ScratchServer start(RestorePoint point, Path directory) throws IOException;
    }

    /** {@code details} are lines for the operator. They may show keys of rows, so they are not stored. */
    public record Outcome(Verification verification, boolean isCompared, List<String> details) {
    }

    private final Repository repository;
    private final Timeline timeline;
    private final StepProgress progress;
    private final List<String> problems = new ArrayList<>();
    private final List<BaseManifest> bases = new ArrayList<>();

    /** Chooses the bases. Throws if there is nothing to verify, or if this machine has the wrong key. */
    public BackupVerifier(final Repository repository, final Timeline timeline, final StepProgress progress) throws IOException {
        this.repository = repository;
        this.timeline = timeline;
        this.progress = progress;
        if (!timeline.problem().isEmpty()) {
            throw new IOException(timeline.problem());
        }
        final List<IOException> unreadable = new ArrayList<>();
        final List<BaseManifest> complete = timeline.completeBases(unreadable::add);
        for (final IOException trouble : unreadable) {
            if (trouble instanceof UnfitKeyException) {
                throw trouble;
            }
            problems.add(String.valueOf(trouble.getMessage()));
        }
        // The archive reaches a new base a few seconds after its manifest.
        final long end = timeline.lastSeqno();
        timeline.missingEnd(complete).ifPresent(problems::add);
        final List<BaseManifest> all = complete.stream().filter(base -> base.facts().consistentSeqno() <= end).toList();
        if (!all.isEmpty()) {
            if (all.size() > 1 && leadsTo(all.get(all.size() - 2), all.getLast())) {
                bases.add(all.get(all.size() - 2));
            }
            bases.add(all.getLast());
        } else if (problems.isEmpty()) {
            throw new IOException(repository + " has no base of the branch " + timeline.branch() + " yet. Run carillon backup now");
        }
    }

    private boolean leadsTo(final BaseManifest earlier, final BaseManifest last) {
        final boolean isChained = timeline.chains().stream().anyMatch(chain -> chain.serves(earlier) && chain.serves(last));
        if (!isChained) {
            problems.add("the archive has a gap between the bases " + earlier.id() + " and " + last.id());
        }
        return isChained
            && ServerPrograms.series(earlier.facts().serverVersion()).equals(ServerPrograms.series(last.facts().serverVersion()));
    }

    /** Those that {@link #run} restores, all at once and all of one series. None if all are damaged. */
    public List<BaseManifest> bases() {
        return List.copyOf(bases);
    }

    /** A restore that fails is an outcome like a difference. */
    public Outcome run(final Starter starter, final ScratchSpace space) throws InterruptedException {
        final ScratchData data = new ScratchData();
        String summary = "";
        try {
            summary = bases.size() == 1 ? restoreOnlyBase(starter, space, data) : compare(starter, space, data);
        } catch (final IOException | StepFailure failure) {
            problems.addFirst(String.valueOf(failure.getMessage()).lines().collect(Collectors.joining(" ")));
        }
        return outcome(summary, data.details());
    }

    /** The outcome if there are no {@link #bases}. */
    public Outcome withoutRestore() {
        return outcome("", List.of());
    }

    private Outcome outcome(final String summary, final List<String> details) {
        final String error = problems.stream().findFirst().orElse("");
        return new Outcome(new Verification(System.currentTimeMillis(), summary, error), bases.size() == 2 && !summary.isEmpty(),
            Stream.concat(details.stream(), problems.stream().skip(1)).toList());
    }

    private String restoreOnlyBase(final Starter starter, final ScratchSpace space, final ScratchData data)
        throws IOException, StepFailure {
        final RestorePoint end = point(bases.getFirst(), timeline.lastSeqno());
        try (ScratchServer server = starter.start(end, space.directory("last"))) {
            progress.begin("Reading all tables", 0);
            return "The base " + end.base().id() + " was restored up to seqno " + end.seqno() + ", and its "
                + Units.count(data.readAll(server)) + " rows were read. Nothing was compared, because no earlier base leads to that base.";
        }
    }

    private String compare(final Starter starter, final ScratchSpace space, final ScratchData data)
        throws IOException, StepFailure, InterruptedException {
        final BaseManifest earlier = bases.getFirst();
        final BaseManifest last = bases.getLast();
        final long seqno = last.facts().consistentSeqno();
        final long end = readToEnd(seqno);
        try (ScratchServer replayed = starter.start(point(earlier, seqno), space.directory("earlier"));
            ScratchServer copied = starter.start(point(last, seqno), space.directory("last"))) {
            progress.begin("Comparing both at seqno " + seqno, 0);
            data.requireEqual(replayed, copied, new LocalTables(bases.stream()
                .map(base -> base.facts().settings().getOrDefault(DataSettings.LOCAL_TABLES, LocalTables.ALL)).toList()));
        }
        return "The base " + earlier.id() + " and the archive up to seqno " + seqno + " give the same data as the base " + last.id()
            + ". The archive is readable up to seqno " + end + ".";
    }

    /** A restore after a loss needs just these pieces, which no comparison covers yet. */
    private long readToEnd(final long from) throws IOException {
        final long end = timeline.lastSeqno();
        progress.begin("Reading the archive after the last base", end - from);
        long reached = -1;
        try (ArchiveReader reader = timeline.read(from)) {
            for (FeedRecord record = reader.nextInTimeline(); record != null && record.seqno() <= end; record = reader.nextInTimeline()) {
                reached = record.seqno();
                progress.reach(reached - from);
            }
        }
        if (reached < end) {
            throw new IOException("the archive is listed up to seqno " + end + ", but can be read only up to seqno " + reached);
        }
        return end;
    }

    private RestorePoint point(final BaseManifest base, final long seqno) throws IOException {
        return RestorePoint.resolve(repository, timeline.branch(), new RestoreTarget.Seqno(seqno), base.id());
    }
}
