// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.repository;

import io.carillon.backup.feed.Branch;
import io.carillon.backup.feed.FeedPosition;
import io.carillon.backup.place.ObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the name of a piece says. Names sort by {@code last}, so a listing can begin at any position.
 *
 * @param after the position of the record before the piece's first one, or {@link FeedPosition#before} if that record is unknown.
 * @param isWhole false if the piece ends within a large write set.
 * @param timeMs of the last mark in the piece; 0 if it has none.
 * @param length of the stored object.
 */
public record Piece(Branch branch, FeedPosition after, FeedPosition last, boolean isWhole, long timeMs, long length) {
    private static final Pattern NAME = Pattern.compile(
        "[^/]+/log/(\\d{9})/(\\d{3})/(\\d{4})\\.(\\d{9})-(\\d{1,16})\\.(\\d{1,9})-(\\d{1,18})\\.(whole|split)");

    public String name() {
        return prefix(branch, last) + "-" + after.seqno() + "." + (after.step() + 1) + "-" + timeMs + (isWhole ? ".whole" : ".split");
    }

    /** The last seqno whose write set or view is complete with this piece. */
    public long lastSeqno() {
        return isWhole ? last.seqno() : last.seqno() - 1;
    }

    /** The seqno is spread over folders, so that no directory grows large. */
    static String prefix(final Branch branch, final FeedPosition last) {
        final long seqno = last.seqno();
        return String.format(Locale.ROOT, "%s/log/%09d/%03d/%04d.%09d", branch, seqno / 10_000_000, seqno / 10_000 % 1000, seqno % 10_000,
            last.step() + 1);
    }

    /** The next pieces whose names sort after {@code afterName}; empty only if there are none. Other files are passed over. */
    static List<Piece> list(final ObjectStore place, final Branch branch, final String afterName) throws IOException {
        final List<Piece> pieces = new ArrayList<>();
        String from = afterName;
        while (pieces.isEmpty()) {
            final List<ObjectStore.Entry> page = place.list(branch + "/log", from);
            if (page.isEmpty()) {
                break;
            }
            for (final ObjectStore.Entry entry : page) {
                final Matcher name = NAME.matcher(entry.name());
                if (name.matches()) {
                    pieces.add(new Piece(branch, position(name.group(5), name.group(6)),
                        position(name.group(1) + name.group(2) + name.group(3), name.group(4)), name.group(8).equals("whole"),
                        Long.parseLong(name.group(7)), entry.length()));
                }
            }
            from = page.getLast().name();
        }
        return pieces;
    }

    /** The next pieces that end after {@code position}. */
    static List<Piece> listBeyond(final ObjectStore place, final Branch branch, final FeedPosition position) throws IOException {
        return list(place, branch, prefix(branch, new FeedPosition(position.seqno(), position.step() + 1)));
    }

    private static FeedPosition position(final String seqno, final String records) {
        return new FeedPosition(Long.parseLong(seqno), Integer.parseInt(records) - 1);
    }
}
