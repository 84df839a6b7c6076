// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import io.carillon.sidecar.admin.ConflictsStatus;
import io.carillon.wsrep.SessionGroup;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as one node sees it, with what its members have just told that node. Times are milliseconds since 1970, and a number that is
 * not known is -1.
 *
 * @param node who says so.
 * @param page address of that node's live page; empty if it has none.
 * @param sentence whether the cluster takes writes, and how many more failures it survives.
 * @param failuresSurvived how many nodes may fail at once, whichever they are.
 * @param problems the worst come first.
 * @param members also the missing ones, by name.
 * @param conflicts the latest come first.
 * @param history the latest events come first.
 */
public record Overview(long timeMs, String cluster, String node, String page, String sentence, Level level, boolean takesWrites,
    int failuresSurvived, List<Problem> problems, List<Member> members, List<Link> links, List<Transfer> transfers,
    List<ConflictsStatus.Conflict> conflicts, List<ConflictsStatus.Table> conflictTables, List<Sessions> sessions, List<Event> history,
    Scrub scrub, Backup backup) {
    /**
     * Something that needs the operator, or that the operator should know.
     *
     * @param code its kind, for programs.
     * @param node whom it is about; empty for the cluster.
     * @param text what has happened, and why.
     * @param advice what to do; it ends with a colon if there is a command.
     * @param command for a shell; may be empty.
     */
    public record Problem(Level level, String code, String node, long sinceMs, String text, String advice, String command) {
    }

    /**
     * A member of the view, or one that is missing from it.
     *
     * @param state for people, in a word or three.
     * @param lagWriteSets that the group has, and its server has not committed.
     * @param clients of endpoints at its server.
     * @param clockOffsetMs by at least this much its clock is ahead; 0 if no difference is seen.
     * @param logReachSeconds its log has all write sets of at least this time.
     * @param settings options that should be the same on all nodes.
     * @param replica its replication channels: {@code running}, {@code connecting}, {@code stopped} or {@code standby}; empty without any.
     */
    public record Member(String name, String id, String state, Level level, boolean self, boolean missing, int weight, boolean writer,
        boolean token, boolean draining, String address, String server, String version, long lagWriteSets, double lagSeconds, int clients,
        long clockOffsetMs, long diskFreeBytes, long logReachSeconds, Map<String, String> settings, Curves.@Nullable Point now,
        String replica) {
    }

    /**
     * A link as the node {@code from} sees it.
     *
     * @param state {@code up}, {@code silent} or {@code down}.
     * @param lastError why it last broke; may be empty.
     */
    public record Link(String from, String to, int network, String address, String state, long roundTripUs, String lastError) {
    }

    /**
     * A node gets a snapshot, or catches up from the log.
     *
     * @param kind {@code snapshot}, measured in bytes and estimated, or {@code catch-up}, measured in write sets.
     * @param donor empty if there is none.
     */
    public record Transfer(String node, String kind, String donor, long done, long total, long secondsLeft) {
    }

    /** The sessions of the endpoint beside a node. */
    public record Sessions(String endpoint, List<SessionGroup> groups) {
    }

    /**
     * Something that has happened.
     *
     * @param kind {@code view}, {@code state} or {@code loss}.
     */
    public record Event(long timeMs, String kind, String text) {
    }

    /**
     * What comparing the nodes has shown.
     *
     * @param sentence when the nodes were last found equal, and what the scrub does; empty if no member knows.
     * @param equalMs when the last comparison began that found {@code equalNodes} equal in everything.
     * @param differences the names of the tables, accounts and definitions that are known to differ.
     */
    public record Scrub(String sentence, long equalMs, List<String> equalNodes, List<String> differences) {
        static final Scrub NONE = new Scrub("", -1, List.of(), List.of());
    }

    /**
     * What the archiver has last said of the backup.
     *
     * @param sentence to which times the data can be restored, or that there is no backup; empty if the node cannot tell.
     * @param detail who archives, and the ages of base and verification; empty without a backup.
     * @param place empty without a backup.
     * @param archiver the node that archives; empty if none does.
     * @param lagSeconds for how long the oldest commit that the archive lacks has waited.
     * @param archivedMs the time of the last mark in the archive.
     * @param verifiedMs the time of the last verification, if that has succeeded.
     */
    public record Backup(String sentence, String detail, String place, String archiver, long storedSeqno, double lagSeconds,
        long archivedMs, long restorableFromMs, long restorableUntilMs, long baseMs, long verifiedMs, boolean takingBase) {
        static Backup without(final String sentence) {
            return new Backup(sentence, "", "", "", -1, -1, -1, -1, -1, -1, -1, false);
        }
    }

    /** Of a node that can say no more than one problem. */
    static Overview only(final String page, final String sentence, final Problem problem) {
        return new Overview(System.currentTimeMillis(), "", "", page, sentence, Level.ERROR, false, 0, List.of(problem), List.of(),
            List.of(), List.of(), List.of(), List.of(), List.of(), List.of(), Scrub.NONE, Backup.without(""));
    }
}
