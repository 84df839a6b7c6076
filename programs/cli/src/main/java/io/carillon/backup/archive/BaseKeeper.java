// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.archive;

import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.repository.BaseManifest;
import io.carillon.backup.repository.Chain;
import io.carillon.backup.repository.Expiry;
import io.carillon.backup.repository.Repository;
import io.carillon.backup.repository.Span;
import io.carillon.backup.repository.Timeline;
import io.carillon.backup.repository.Verification;
import io.carillon.sidecar.backup.ArchiveOrder;
import io.carillon.sidecar.backup.BackupSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Watches what the place offers, has a base taken when one is due, and expires old ones. One thread calls {@link #tend}. */
final class BaseKeeper {
    private static final long SURVEY_NS = TimeUnit.SECONDS.toNanos(15);
    private static final long WHOLE_SURVEY_NS = TimeUnit.HOURS.toNanos(1);
    private static final long FIRST_PAUSE_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long LONGEST_PAUSE_NS = TimeUnit.HOURS.toNanos(1);

    /**
     * What the place had at the last look.
     *
     * @param span the latest one.
     * @param newest the newest base from which the archive leads to its end.
     */
    record Survey(@Nullable Span span, @Nullable BaseManifest newest, long baseMs, @Nullable Verification verification, String gap) {
        static final Survey NONE = new Survey(null, null, 0, null, "");
    }

    private final Path stateDirectory;
    private volatile Survey survey = Survey.NONE;
    private volatile @Nullable BaseProcess taking;
    private volatile String baseError = "";
    private volatile String expiryError = "";
    private @Nullable Timeline timeline;
    private List<BaseManifest> manifests = List.of();
    private List<BaseManifest> complete = List.of();
    /** Why a base cannot be restored any more, as after its key was overwritten. */
    private String lostBase = "";
    private long surveyAtNs = System.nanoTime();
    private long wholeSurveyAtNs;
    private long mayTakeAtNs = System.nanoTime();
    private long pauseNs = FIRST_PAUSE_NS;

    BaseKeeper(final Path stateDirectory) {
        this.stateDirectory = stateDirectory;
    }

    /** Makes the next call of {@link #tend} list the whole archive. */
    void forgetTimeline() {
        timeline = null;
    }

    void tend(final Repository repository, final FeedRecord.ViewChange view, final ArchiveOrder order)
        throws IOException, InterruptedException {
        final long nowNs = System.nanoTime();
        final BaseProcess process = taking;
        final boolean hasEnded = process != null && !process.isAlive();
        if (process != null && hasEnded) {
            baseError = process.error();
            mayTakeAtNs = nowNs + pauseNs;
            pauseNs = Math.min(2 * pauseNs, LONGEST_PAUSE_NS);
            taking = null;
        }
        if (timeline == null || hasEnded || nowNs - surveyAtNs >= 0 || shouldTake(repository, order)) {
            surveyAtNs = nowNs + SURVEY_NS;
            look(repository, view, order.settings());
            if (!isDue(repository, order)) {
                baseError = "";
                pauseNs = FIRST_PAUSE_NS;
                mayTakeAtNs = nowNs;
            } else if (shouldTake(repository, order)) {
                taking = new BaseProcess(stateDirectory);
            }
        }
    }

    private boolean shouldTake(final Repository repository, final ArchiveOrder order) {
        return taking == null && order.mayTakeBase() && System.nanoTime() - mayTakeAtNs >= 0 && isDue(repository, order);
    }

    private boolean isDue(final Repository repository, final ArchiveOrder order) {
        return BaseSchedule.isDue(survey.newest(), order, repository.keyId(), System.currentTimeMillis());
    }

    private void look(final Repository repository, final FeedRecord.ViewChange view, final BackupSettings settings) throws IOException {
        final BaseManifest newestBefore = survey.newest();
        Timeline known = timeline;
        if (known == null || System.nanoTime() - wholeSurveyAtNs >= 0 || !known.bases().equals(manifests)) {
            known = listWhole(repository, view);
        }
        known.refresh();
        survey = survey(known);
        if (survey.newest() != null && !survey.newest().equals(newestBefore)) {
            pauseNs = FIRST_PAUSE_NS;
            try {
                new Expiry(known).expire(System.currentTimeMillis() - settings.keepMs());
                expiryError = "";
            } catch (final IOException e) {
                expiryError = "old backups could not be removed: " + e.getMessage();
            }
            survey = survey(listWhole(repository, view));
        }
    }

    private Timeline listWhole(final Repository repository, final FeedRecord.ViewChange view) throws IOException {
        timeline = null;
        final Timeline whole = repository.timeline(view);
        manifests = whole.bases();
        final List<String> problems = new ArrayList<>();
        complete = whole.completeBases(unreadable -> problems.add(String.valueOf(unreadable.getMessage())));
        lostBase = problems.isEmpty() ? "" : problems.getLast();
        wholeSurveyAtNs = System.nanoTime() + WHOLE_SURVEY_NS;
        timeline = whole;
        return whole;
    }

    private Survey survey(final Timeline known) throws IOException {
        final List<Chain> chains = known.chains();
        final List<Span> spans = known.spans(complete);
        final List<BaseManifest> current = complete.stream().filter(base -> !chains.isEmpty() && chains.getLast().serves(base)).toList();
        // The report outlasts the base that follows a gap at once, so that somebody sees it. Later only the list of backups shows the gap.
        final String gap = chains.size() < 2 || current.size() > 1 ? lostBase : "it has a gap between seqno "
            + chains.get(chains.size() - 2).lastSeqno() + " and seqno " + chains.getLast().firstSeqno();
        return new Survey(spans.isEmpty() ? null : spans.getLast(), current.isEmpty() ? null : current.getLast(),
            complete.isEmpty() ? 0 : complete.getLast().finishedMs(), known.verification(), gap);
    }

    Survey survey() {
        return survey;
    }

    boolean isTakingBase() {
        return taking != null;
    }

    String error() {
        return baseError.isEmpty() ? expiryError : baseError;
    }
}
