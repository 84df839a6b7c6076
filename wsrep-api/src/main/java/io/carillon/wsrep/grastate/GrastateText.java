// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.wsrep.grastate;

import io.carillon.wsrep.Gtid;
import io.carillon.wsrep.SavedPosition;
import io.carillon.wsrep.text.SavedText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The text of {@code grastate.dat}, in Galera's format, whoever wrote or edited it. */
final class GrastateText {
    /** Only this program says either. */
    private static final String OTHERS_STAYED = "# others stayed";
    private static final String NOBODY_STAYED = "# nobody stayed";

    private static final Pattern LINE = Pattern.compile("(\\w+)[:=](.*)");
    /** Other lines may hold any bytes: a file that a crash has filled with zeros names no position. */
    private static final Pattern NAME = Pattern.compile("(uuid|seqno|safe_to_bootstrap)[:=]");

    private GrastateText() {
    }

    /** Throws {@link IllegalArgumentException} that names file and line where a value is mistyped. */
    static SavedPosition read(final Path file) throws IOException {
        UUID uuid = Gtid.UNDEFINED_UUID;
        long seqno = -1;
        boolean safeToBootstrap = false;
        boolean isOwn = false;
        boolean othersStayed = false;
        int number = 0;
        for (final String typed : SavedText.read(file).lines().map(SavedText::strip).toList()) {
            number++;
            if (!SavedText.isText(typed) && NAME.matcher(typed.replaceAll("[^!-~]", "")).lookingAt()) {
                throw new IllegalArgumentException(file + ", line " + number + ": " + SavedText.NO_TEXT);
            }
            othersStayed |= typed.equals(OTHERS_STAYED);
            isOwn |= othersStayed || typed.equals(NOBODY_STAYED);
            final Matcher line = LINE.matcher(typed.replaceFirst("\\s*([:=])\\s*", "$1"));
            if (!line.matches()) {
                continue; // a comment, or nothing
            }
            final String value = SavedText.strip(line.group(2));
            try {
                switch (line.group(1)) {
                    case "uuid" -> uuid = UUID.fromString(value);
                    case "seqno" -> seqno = Long.parseLong(value);
                    case "safe_to_bootstrap" -> safeToBootstrap = isOne(value);
                    default -> { }
                }
            } catch (final IllegalArgumentException e) {
                throw new IllegalArgumentException("'" + typed + "' in " + file + " cannot be read; correct or remove the file", e);
            }
        }
        return new SavedPosition(uuid, seqno, safeToBootstrap, isOwn, othersStayed);
    }

    static String of(final SavedPosition position) {
        return "# GALERA saved state\nversion: 2.1\nuuid:    " + position.uuid() + "\nseqno:   " + position.seqno()
            + "\nsafe_to_bootstrap: " + (position.safeToBootstrap() ? 1 : 0) + "\n"
            + (position.othersStayed() ? OTHERS_STAYED : NOBODY_STAYED) + "\n";
    }

    private static boolean isOne(final String value) {
        return switch (value) {
            case "1" -> true;
            case "0" -> false;
            default -> throw new IllegalArgumentException("0 or 1");
        };
    }
}
