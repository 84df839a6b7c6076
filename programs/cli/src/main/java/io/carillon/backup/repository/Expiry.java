// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.repository;

import io.carillon.backup.feed.Branch;
import io.carillon.backup.feed.FeedPosition;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.place.ObjectStore;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The only code that deletes finished backups. It removes manifests first, so an interruption leaves no base that looks complete. */
public final class Expiry {
    private static final int BASES_KEPT_AT_LEAST = 2;
    private static final long UPLOAD_MS_MAX = Duration.ofDays(2).toMillis();
    private static final Pattern OF_A_BASE =
        Pattern.compile("[^/]+/(?:bases|data|detached|verified)/(" + BaseManifest.ID + ")(?:/\\d{8})?");

    private final Repository repository;
    private final ObjectStore place;
    private final Timeline timeline;
    private final List<Timeline> others;

    /** It acts on the branches of {@code timeline}. */
    public Expiry(final Timeline timeline) throws IOException {
        this.timeline = timeline;
        repository = timeline.repository();
        place = repository.place();
        others = repository.timelines().stream().filter(other -> !other.branch().equals(timeline.branch())
            && other.branch().history().equals(timeline.branch().history())).toList();
    }

    /** Removes what no restore to {@code keepFromMs} or later needs. An ancestor stays whole while another timeline has it. */
    public void expire(final long keepFromMs) throws IOException {
        final List<BaseManifest> usable = timeline.completeBases(_ -> { }).stream()
            .filter(base -> timeline.chains().stream().anyMatch(chain -> chain.serves(base))).toList();
        if (usable.isEmpty()) {
            return;
        }
        int oldest = 0;
        while (oldest + BASES_KEPT_AT_LEAST < usable.size() && usable.get(oldest + 1).finishedMs() <= keepFromMs) {
            oldest++;
        }
        final List<BaseManifest> kept = usable.subList(oldest, usable.size());
        final Set<String> keptIds = kept.stream().map(BaseManifest::id).collect(Collectors.toSet());
        final Set<String> expiredIds = usable.subList(0, oldest).stream().map(BaseManifest::id).collect(Collectors.toSet());
        final FeedPosition needed = FeedPosition.head(kept.stream().mapToLong(base -> base.facts().seqno()).min().orElseThrow());
        // Before the oldest usable base there may be bases with another key, which count until that base covers the whole period.
        final boolean isCovered = kept.size() >= BASES_KEPT_AT_LEAST && kept.getFirst().finishedMs() <= keepFromMs;
        final Predicate<String> isExpired = id -> expiredIds.contains(id)
            || (isCovered && !keptIds.contains(id) && id.compareTo(kept.getFirst().id()) < 0);
        final String abandoned = BaseManifest.idPrefix(kept.getLast().facts().startedMs() - UPLOAD_MS_MAX);
        if (isCovered) {
            detachFromSharedAncestors(needed, kept.getFirst());
        }
        for (final Timeline.Stage stage : timeline.stages()) {
            final Branch branch = stage.branch();
            if (branch.equals(timeline.branch()) || sharedLimit(branch).isEmpty()) {
                final Set<String> finished = remove(BaseManifest.folder(branch), isExpired);
                remove(BaseManifest.allData(branch), id -> isExpired.test(id) || (!finished.contains(id) && id.compareTo(abandoned) < 0));
                if (isCovered) {
                    removePieces(branch, piece -> stage.cut(piece).last().isBefore(needed));
                }
            }
        }
    }

    /** Otherwise the expired pieces between those ancestors and the oldest base would look like a gap. */
    private void detachFromSharedAncestors(final FeedPosition needed, final BaseManifest oldest) throws IOException {
        final List<Timeline.Stage> stages = timeline.stages();
        for (int i = stages.size() - 2; i >= 0; i--) {
            if (sharedLimit(stages.get(i).branch()).isPresent()) {
                if (stages.get(i).limit().isBefore(needed)) {
                    repository.putJson(Timeline.detachedFolder(stages.get(i + 1).branch()) + "/" + oldest.id(), Map.of());
                }
                return;
            }
        }
    }

    /** Removes the timeline, but for what other timelines share with it. */
    public void forget() throws IOException {
        for (final Timeline other : others) {
            if (!other.problem().isEmpty()) {
                throw new IOException("nothing was removed, because another branch may need this one: " + other.problem());
            }
            if (other.continues(timeline)) {
                throw new IOException("nothing was removed, because this branch is the past of the branch " + other.branch()
                    + ", and expires with it");
            }
        }
        for (final Timeline.Stage stage : timeline.stages()) {
            final Branch branch = stage.branch();
            final FeedPosition shared = sharedLimit(branch).orElse(null);
            if (shared == null) {
                for (final String folder : List.of(BaseManifest.folder(branch), BaseManifest.allData(branch),
                    Verification.folder(branch))) {
                    remove(folder, _ -> true);
                }
                removePieces(branch, _ -> true);
                remove(Timeline.detachedFolder(branch), _ -> true);
            } else if (!shared.equals(Timeline.NO_LIMIT)) {
                cutAfter(branch, shared);
            }
        }
    }

    private void cutAfter(final Branch branch, final FeedPosition limit) throws IOException {
        for (final BaseManifest base : repository.bases(branch, _ -> { })) {
            if (limit.isBefore(FeedPosition.head(base.facts().consistentSeqno()))) {
                place.delete(base.name());
                remove(base.dataFolder(), _ -> true);
            }
        }
        for (final Piece piece : Piece.listBeyond(place, branch, limit)) {
            if (piece.after().isBefore(limit)) {
                storeBeginning(piece, limit);
            }
        }
        removePieces(branch, piece -> limit.isBefore(piece.last()));
    }

    private void storeBeginning(final Piece piece, final FeedPosition limit) throws IOException {
        final PieceContent content = new PieceContent(piece, repository.get(piece.name()));
        final PieceWriter writer = new PieceWriter(repository.timeline(piece.branch()), piece.after(), content.view());
        for (FeedRecord record = content.next(limit); record != null; record = content.next(limit)) {
            if (!writer.add(record)) {
                throw new IllegalStateException("the beginning of " + piece.name() + " is larger than that piece");
            }
        }
        if (!writer.isEmpty()) {
            writer.store();
        }
    }

    /** How far other timelines read the branch. One that cannot be read may need all of it. */
    private Optional<FeedPosition> sharedLimit(final Branch branch) {
        return others.stream().flatMap(other -> other.problem().isEmpty() ? other.stageOf(branch).map(Timeline.Stage::limit).stream()
            : Stream.of(Timeline.NO_LIMIT)).max(Comparator.naturalOrder());
    }

    /** Removes the objects with the chosen ids, and returns the other ids. Files that Carillon has not named stay. */
    private Set<String> remove(final String folder, final Predicate<String> isChosen) throws IOException {
        final Set<String> left = new HashSet<>();
        for (List<ObjectStore.Entry> page = place.list(folder, ""); !page.isEmpty(); page = place.list(folder, page.getLast().name())) {
            for (final ObjectStore.Entry entry : page) {
                final Matcher name = OF_A_BASE.matcher(entry.name());
                if (name.matches() && isChosen.test(name.group(1))) {
                    place.delete(entry.name());
                } else if (name.matches()) {
                    left.add(name.group(1));
                }
            }
        }
        return left;
    }

    private void removePieces(final Branch branch, final Predicate<Piece> isChosen) throws IOException {
        for (List<Piece> page = Piece.list(place, branch, ""); !page.isEmpty(); page = Piece.list(place, branch, page.getLast().name())) {
            for (final Piece piece : page.stream().filter(isChosen).toList()) {
                place.delete(piece.name());
            }
        }
    }
}
