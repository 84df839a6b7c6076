// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import io.carillon.sidecar.backup.ArchiveNews;
import io.carillon.sidecar.backup.BackupState;
import io.carillon.wsrep.NodeState;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The part of the {@link Diagnosis}, of the {@link Overview} and of the metrics that is about the backup. */
final class BackupDiagnosis {
    /** The codes of all problems that this class finds. */
    static final List<String> CODES = List.of("backup-failing", "backup-behind", "backup-gap", "backup-no-base", "backup-base-failed",
        "backup-base-overdue", "backup-verify-failed", "backup-settings");

    private static final long LAG_MAX_MS = TimeUnit.MINUTES.toMillis(1);
    /** An idle cluster stores a mark each minute. */
    private static final long MARK_AGE_MAX_MS = TimeUnit.MINUTES.toMillis(5);
    private static final long BASE_BEGINS_MS = TimeUnit.MINUTES.toMillis(5);
    private static final String LIST = "carillon backup list";
    private static final String NOW = "carillon backup now";

    /** A member with a server. It has no state if it has no place. */
    record Server(String name, boolean isSelf, @Nullable BackupState state) {
    }

    private record Placed(String name, BackupState state) {
    }

    private final List<Server> servers;
    /** This node comes first, and then the archivers. The first one's archive is the one that is shown. */
    private final List<Placed> placed = new ArrayList<>();
    private final long timeMs;
    private final List<Overview.Problem> problems = new ArrayList<>();

    BackupDiagnosis(final List<Server> servers, final long timeMs) {
        this.servers = servers;
        this.timeMs = timeMs;
        servers.stream().sorted(Comparator.comparingInt(one -> one.isSelf ? 0 : one.state != null && one.state.isArchiver() ? 1 : 2))
            .forEach(one -> Optional.ofNullable(one.state).ifPresent(state -> placed.add(new Placed(one.name, state))));
        if (!placed.isEmpty()) {
            archive(placed.getFirst().state);
            bases(placed.getFirst().state);
            settings();
        }
    }

    /** A member that joins or does not answer may have a place, of which it has not told yet. */
    static BackupDiagnosis of(final ClusterFacts facts) {
        final List<Server> servers = facts.members().stream()
            .filter(member -> facts.backups().containsKey(member.ring().id()) || (member.is(NodeState.SYNCED) && !member.isSilent()))
            .map(member -> new Server(member.name(), member.ring().self(), facts.backups().get(member.ring().id()))).toList();
        return new BackupDiagnosis(servers, facts.timeMs());
    }

    List<Overview.Problem> problems() {
        return problems;
    }

    Overview.Backup summary() {
        if (placed.isEmpty()) {
            return Overview.Backup.without("There is no backup: carillon.backup is not set.");
        }
        final BackupState state = placed.getFirst().state;
        final ArchiveNews news = state.news();
        final String place = state.settings().place();
        final String archiver = archiver();
        final boolean isTakingBase = news.isTakingBase() && !archiver.isEmpty();
        final String sentence = news.restorableUntilMs() > 0 ? restorable(news)
            : news.stored() < 0 ? "No time is known to which the data can be restored." : "Nothing can be restored yet.";
        final String detail = (archiver.isEmpty() ? "No node" : archiver) + " archives to " + place
            + (isTakingBase ? ", and takes a base." : ".") + (news.baseMs() == 0 ? "" : " The last base is " + age(news.baseMs()) + " old."
            + (!news.verifyError().isEmpty() ? " The last verification has failed." : news.verifiedMs() == 0
                ? " The backup was never verified." : " The backup was verified " + age(news.verifiedMs()) + " ago."));
        return new Overview.Backup(sentence, detail, place, archiver, news.stored(), state.lagMs() / 1e3, known(news.archivedMs()),
            known(news.restorableFromMs()), known(news.restorableUntilMs()), known(news.baseMs()),
            news.verifyError().isEmpty() ? known(news.verifiedMs()) : -1, isTakingBase);
    }

    private String archiver() {
        final String place = placed.getFirst().state.settings().place();
        return placed.stream().filter(one -> one.state.isArchiver() && one.state.settings().place().equals(place)).map(Placed::name)
            .findFirst().orElse("");
    }

    private void archive(final BackupState state) {
        final ArchiveNews news = state.news();
        final String place = state.settings().place();
        final String kept = "Commits continue, and the nodes keep them in their logs until their disks are almost full.";
        final long markMs = Math.max(news.archivedMs(), state.sinceMs());
        if (!news.error().isEmpty()) {
            add(Level.ERROR, "backup-failing", "Archiving to " + place + " fails: " + news.error(),
                "Remove the cause; the nodes try again by themselves. " + kept, "");
        } else if (state.lagMs() >= LAG_MAX_MS || timeMs - markMs >= MARK_AGE_MAX_MS) {
            add(Level.ERROR, "backup-behind", "The archive in " + place + " lacks the last "
                + age(state.lagMs() >= LAG_MAX_MS ? timeMs - state.lagMs() : markMs),
                (archiver().isEmpty() ? "No node archives: a node needs a majority, and a server with data. "
                    : "Check the store, and the load, the clock and the server's log of " + archiver() + ". ") + kept, "");
        }
        if (!news.gap().isEmpty()) {
            add(Level.WARNING, "backup-gap", "The archive is incomplete: " + news.gap(), "This shows the times that can be restored:",
                LIST);
        }
    }

    private void bases(final BackupState state) {
        final ArchiveNews news = state.news();
        final long everyMs = Math.max(state.settings().everyMs(), state.settings().atMinute() < 0 ? 0 : TimeUnit.DAYS.toMillis(1));
        final long ageMs = timeMs - (news.baseMs() > 0 ? news.baseMs() : state.sinceMs());
        final String tryIt = "This takes a base now, or says why it cannot:";
        if (!news.baseError().isEmpty()) {
            add(Level.WARNING, "backup-base-failed", "A base for the backup has failed: " + news.baseError(),
                "The archiver tries again. " + tryIt, NOW);
        }
        final boolean isBaseComing = news.baseError().isEmpty() && (news.isTakingBase() || ageMs < BASE_BEGINS_MS);
        if (news.restorableUntilMs() == 0 && news.stored() >= 0 && !isBaseComing) {
            add(Level.ERROR, "backup-no-base", "Nothing can be restored, because the archive has no usable base", tryIt, NOW);
        } else if (ageMs >= 2 * everyMs + BASE_BEGINS_MS) {
            add(Level.WARNING, "backup-base-overdue", "No base has been finished for " + age(timeMs - ageMs)
                + ", although one is due every " + Units.seconds(everyMs / 1e3), tryIt, NOW);
        }
        if (!news.verifyError().isEmpty()) {
            add(Level.ERROR, "backup-verify-failed", "The backup's last verification has failed: " + news.verifyError(),
                "Take a new base with '" + NOW + "', or two if there is only one. This report stands until a verification succeeds:",
                "carillon backup verify");
        }
    }

    private void settings() {
        final List<String> without = servers.stream().filter(one -> one.state == null).map(Server::name).toList();
        if (!without.isEmpty()) {
            add(Level.WARNING, "backup-settings", "These nodes lack carillon.backup, and cannot take over the archiving: "
                + String.join(", ", without), "Add the backup's options to wsrep_provider_options there.", "");
        }
        placed.stream().filter(one -> !one.state.fileError().isEmpty()).forEach(one -> add(Level.WARNING, "backup-settings",
            one.name + " cannot archive: " + one.state.fileError(), "Correct the file there; the node notices that by itself.", ""));
        final String alike = "Give all nodes the same value, in wsrep_provider_options and with 'carillon set'.";
        compare("carillon.backup", state -> state.settings().place(), "Each place is archived only while one of its nodes runs", alike);
        compare("The backup's key", state -> state.keyId().isEmpty() ? "none" : state.keyId(),
            "A restore needs the key of each node that has archived",
            "Give all nodes the same carillon.backup.key_file, with all of these keys in it.");
        compare("carillon.backup.keep", state -> Duration.ofMillis(state.settings().keepMs()).toString(),
            "Whichever node archives deletes old backups by its own value", alike);
        compare("The schedule of bases", state -> "every " + Duration.ofMillis(state.settings().everyMs())
            + (state.settings().atMinute() < 0 ? "" : " at " + LocalTime.MIDNIGHT.plusMinutes(state.settings().atMinute())),
            "Whichever node archives follows its own carillon.backup.every and carillon.backup.at", alike);
    }

    private void compare(final String what, final Function<BackupState, String> value, final String harm, final String advice) {
        final Map<String, String> names = new TreeMap<>();
        placed.stream().filter(one -> one.state.fileError().isEmpty()).sorted(Comparator.comparing(Placed::name))
            .forEach(one -> names.merge(value.apply(one.state), one.name, (some, next) -> some + ", " + next));
        if (names.size() > 1) {
            add(Level.WARNING, "backup-settings", what + " differs: " + names.entrySet().stream()
                .map(one -> one.getKey() + " on " + one.getValue()).collect(Collectors.joining("; ")) + ". " + harm, advice, "");
        }
    }

    private void add(final Level level, final String code, final String text, final String advice, final String command) {
        problems.add(new Overview.Problem(level, code, "", -1, text.matches("(?s).*[.?]") ? text : text + ".", advice, command));
    }

    private String age(final long ms) {
        return Units.seconds(Math.max(1, (timeMs - ms) / 1e3));
    }

    /** Both times are rounded inwards, so that a restore accepts them as they are shown. */
    private String restorable(final ArchiveNews news) {
        final long fromS = Math.ceilDiv(news.restorableFromMs(), 1000);
        final long untilS = news.restorableUntilMs() / 1000;
        return "The data can be restored to " + (fromS > untilS ? Instant.ofEpochMilli(news.restorableUntilMs()).toString()
            : "any time from " + Instant.ofEpochSecond(fromS) + " to " + Instant.ofEpochSecond(untilS)) + ", "
            + age(news.restorableUntilMs()) + " ago.";
    }

    private static long known(final long ms) {
        return ms > 0 ? ms : -1;
    }
}
