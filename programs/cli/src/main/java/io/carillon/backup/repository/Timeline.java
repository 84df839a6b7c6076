// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.repository;

import io.carillon.backup.feed.Branch;
import io.carillon.backup.feed.FeedPosition;
import io.carillon.backup.feed.FeedRecord;
import io.carillon.backup.feed.FeedSupply;
import io.carillon.backup.place.ObjectStore;
import io.carillon.backup.place.UnreadableObjectException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A branch, and before it its ancestors up to their forks. It remembers chains and no single pieces, so its memory does not grow with the
 * archive. {@link #refresh} finds new pieces, but not the loss of old ones. For one thread.
 */
public final class Timeline implements FeedSupply {
    static final FeedPosition NO_LIMIT = FeedPosition.before(Long.MAX_VALUE);
    /** A running cluster stores a mark each minute. */
    static final long SILENCE_MS = 150_000;

    /**
     * One branch's share of the timeline.
     *
     * @param limit the last position that is read from this branch.
     * @param forkSeqno the last seqno before the next branch's first view.
     */
    record Stage(Branch branch, FeedPosition limit, long forkSeqno) {
        /** The piece as far as it belongs to the timeline. */
        Piece cut(final Piece piece) {
            return !limit.isBefore(piece.last()) ? piece : new Piece(branch, piece.after(), limit, limit.step() >= 0, 0, piece.length());
        }
    }

    private final Repository repository;
    private final Branch branch;
    private final List<FeedRecord.Fork> forks;
    private final String problem;
    private final List<Stage> stages = new ArrayList<>();
    private final List<Chain> chains = new ArrayList<>();

    Timeline(final Repository repository, final Branch branch, final List<FeedRecord.Fork> forks, final String problem)
        throws IOException {
        this.repository = repository;
        this.branch = branch;
        this.forks = forks;
        this.problem = problem;
        findStages();
        refresh();
    }

    /** Any piece of a branch names its ancestors, so no single object is indispensable. */
    static Timeline of(final Repository repository, final Branch branch) throws IOException {
        final List<Piece> samples = new ArrayList<>(Piece.list(repository.place(), branch, "").stream().limit(2).toList());
        String problem = "";
        for (int i = 0; i < samples.size(); i++) {
            final Piece piece = samples.get(i);
            try {
                return new Timeline(repository, branch, new PieceContent(piece, repository.get(piece.name())).forks(), "");
            } catch (final UnreadableObjectException e) {
                problem = String.valueOf(e.getMessage());
                if (i == 0) { // the key may have changed since the first pieces
                    new Timeline(repository, branch, List.of(), "").lastPiece().ifPresent(samples::add);
                }
            }
        }
        return new Timeline(repository, branch, List.of(), problem);
    }

    private Optional<Piece> lastPiece() throws IOException {
        return chains.isEmpty() ? Optional.empty()
            : Piece.list(repository.place(), branch, Piece.prefix(branch, chains.getLast().last())).stream().findFirst();
    }

    private void findStages() throws IOException {
        final List<Branch> present = repository.folders();
        stages.add(new Stage(branch, NO_LIMIT, Long.MAX_VALUE));
        for (int i = forks.size() - 1; i >= 0; i--) {
            final Branch ancestor = new Branch(branch.history(), i == 0 ? Branch.NO_STAMP : forks.get(i - 1).stamp());
            if (present.contains(ancestor)) {
                final Stage child = stages.getFirst();
                if (!repository.place().list(detachedFolder(child.branch()), "").isEmpty()) {
                    return;
                }
                // A branch's pieces begin where its cluster's log last agreed with the ancestor, which may be before the fork.
                final List<FeedPosition> limits = new ArrayList<>(List.of(child.limit(), FeedPosition.before(forks.get(i).firstSeqno())));
                Piece.list(repository.place(), child.branch(), "").forEach(piece -> limits.add(piece.after()));
                stages.addFirst(new Stage(ancestor, Collections.min(limits), forks.get(i).firstSeqno() - 1));
            }
        }
    }

    /** An object in this folder says that the branch's ancestors have expired for it, although another timeline keeps them. */
    static String detachedFolder(final Branch branch) {
        return branch + "/detached";
    }

    /** Looks for pieces after the last one that it knows. */
    public void refresh() throws IOException {
        forEachPiece(chains.isEmpty() ? FeedPosition.before(0) : chains.getLast().last(), piece -> Chain.extend(chains, piece));
    }

    /** Visits the pieces that end after {@code position} in the order of their ends, each cut to its stage. */
    void forEachPiece(final FeedPosition position, final Consumer<Piece> visitor) throws IOException {
        for (final Stage stage : stages) {
            List<Piece> page = position.isBefore(stage.limit()) ? Piece.listBeyond(repository.place(), stage.branch(), position)
                : List.of();
            while (page.stream().anyMatch(piece -> piece.after().isBefore(stage.limit()))) {
                page.stream().filter(piece -> piece.after().isBefore(stage.limit())).map(stage::cut).forEach(visitor);
                page = Piece.list(repository.place(), stage.branch(), page.getLast().name());
            }
        }
    }

    /** Tells whether the place still has a piece that was stored. */
    public boolean has(final Piece piece) throws IOException {
        return Piece.list(repository.place(), piece.branch(), Piece.prefix(piece.branch(), piece.last())).stream()
            .anyMatch(listed -> listed.name().equals(piece.name()));
    }

    public Branch branch() {
        return branch;
    }

    /** Why the branch's pieces cannot be read, as with a wrong key; empty if they can. */
    public String problem() {
        return problem;
    }

    /** In their order, with a gap between any two. */
    public List<Chain> chains() {
        return List.copyOf(chains);
    }

    /** The time of the last mark, or 0. */
    public long lastTimeMs() {
        return chains.reversed().stream().mapToLong(Chain::timeMs).filter(time -> time > 0).findFirst().orElse(0);
    }

    @Override
    public long firstSeqno() {
        return chains.isEmpty() ? 0 : chains.getLast().firstSeqno();
    }

    /** It is -1 while there is no piece. Each call asks the place. */
    @Override
    public long lastSeqno() throws IOException {
        refresh();
        return knownSeqno();
    }

    private long knownSeqno() {
        return chains.isEmpty() ? -1 : chains.getLast().lastSeqno();
    }

    @Override
    public ArchiveReader read(final long seqno) throws IOException {
        return new ArchiveReader(this, FeedPosition.before(seqno));
    }

    /** The bases whose manifests can be read, the oldest first. */
    public List<BaseManifest> bases() throws IOException {
        return bases(_ -> { });
    }

    /** The same; {@code problems} hears of the other manifests. */
    public List<BaseManifest> bases(final Consumer<IOException> problems) throws IOException {
        final List<BaseManifest> bases = new ArrayList<>();
        for (final Stage stage : stages) {
            repository.bases(stage.branch(), problems).stream()
                .filter(base -> !stage.limit().isBefore(FeedPosition.head(base.facts().consistentSeqno()))).forEach(bases::add);
        }
        bases.sort(Comparator.comparingLong((BaseManifest base) -> base.facts().consistentSeqno())
            .thenComparingLong(BaseManifest::finishedMs));
        return bases;
    }

    /** The bases that also have all of their objects, the oldest first; {@code problems} hears of the others. */
    public List<BaseManifest> completeBases(final Consumer<IOException> problems) throws IOException {
        final List<BaseManifest> complete = new ArrayList<>();
        for (final BaseManifest base : bases(problems)) {
            try {
                repository.requireObjects(base);
                complete.add(base);
            } catch (final UnreadableObjectException e) {
                problems.accept(e);
            }
        }
        return complete;
    }

    /** Says so if one of these bases proves that the cluster went on after the last piece, as in a copy of the place that was cut off. */
    public Optional<String> missingEnd(final List<BaseManifest> bases) {
        return bases.reversed().stream().filter(base -> base.facts().consistentSeqno() > knownSeqno() && lastTimeMs() > 0
            && base.finishedMs() > lastTimeMs() + SILENCE_MS).findFirst()
            .map(base -> "the last pieces are missing: the archive ends at seqno " + knownSeqno() + ", but the base " + base.id()
                + " has seqno " + base.facts().consistentSeqno());
    }

    /** What can be restored from these bases, of which the oldest is the first. */
    public List<Span> spans(final List<BaseManifest> bases) {
        return chains.stream().flatMap(chain -> bases.stream().filter(chain::serves).limit(1).map(base -> Span.of(base, chain))).toList();
    }

    /** The latest result of {@code carillon backup verify}, or null. */
    public @Nullable Verification verification() throws IOException {
        for (final Stage stage : stages.reversed()) {
            final List<ObjectStore.Entry> results = repository.place().listAll(Verification.folder(stage.branch()));
            if (!results.isEmpty()) {
                try {
                    return repository.getJson(results.getLast().name(), Verification.class);
                } catch (final UnreadableObjectException e) {
                    return new Verification(0, "", String.valueOf(e.getMessage()));
                }
            }
        }
        return null;
    }

    /** Tells whether {@code other} is an ancestor that has ended at its fork. */
    boolean continues(final Timeline other) {
        return !branch.equals(other.branch) && stageOf(other.branch).filter(stage -> other.knownSeqno() <= stage.forkSeqno()).isPresent();
    }

    /** The same, also if that ancestor has expired for this timeline, or if this later timeline cannot be read. */
    boolean mayContinue(final Timeline other) {
        return continues(other) || (branch.history().equals(other.branch.history()) && (problem.isEmpty()
            ? IntStream.range(1, forks.size())
                .anyMatch(i -> forks.get(i - 1).stamp() == other.branch.stamp() && other.knownSeqno() < forks.get(i).firstSeqno())
            : lastTimeMs() > other.lastTimeMs()));
    }

    /** After a fork, an expired seqno counts too, since the other side may have another transaction there. */
    boolean hadBegunAt(final long seqno) {
        return !chains.isEmpty() && (chains.getFirst().firstSeqno() <= seqno || (forks.size() > 1 && forks.get(1).firstSeqno() <= seqno));
    }

    Optional<Stage> stageOf(final Branch wanted) {
        return stages.stream().filter(stage -> stage.branch().equals(wanted)).findAny();
    }

    /** The stage of the record that follows {@code position}. */
    Stage stageAfter(final FeedPosition position) {
        return stages.stream().filter(stage -> position.isBefore(stage.limit())).findFirst().orElse(stages.getLast());
    }

    List<Stage> stages() {
        return stages;
    }

    List<FeedRecord.Fork> forks() {
        return forks;
    }

    Repository repository() {
        return repository;
    }
}
