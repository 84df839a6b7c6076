// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.roster;

import io.carillon.wsrep.options.BackupOptionText;
import java.time.Duration;
import picocli.CommandLine;

/** Reads how long a token or a certificate lasts. */
public final class Lifetime implements CommandLine.ITypeConverter<Duration> {
    @Override
    public Duration convert(final String text) {
        try {
            return Duration.ofMillis(BackupOptionText.periodMs(text));
        } catch (final IllegalArgumentException e) {
            throw new CommandLine.TypeConversionException("expected " + e.getMessage());
        }
    }
}
