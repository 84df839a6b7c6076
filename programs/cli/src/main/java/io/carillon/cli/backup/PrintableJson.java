// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.backup;

import io.carillon.sidecar.backup.BackupJson;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** JSON for a terminal. Jackson escapes only the control characters below the blank, and names of tables may have any. */
final class PrintableJson {
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}\\p{Cf}]");

    private PrintableJson() {
    }

    static String of(final Object document) {
        return CONTROL.matcher(BackupJson.write(document)).replaceAll(found -> Matcher.quoteReplacement(
            found.group().chars().mapToObj(unit -> "\\u" + HexFormat.of().toHexDigits((char) unit)).collect(Collectors.joining())));
    }
}
