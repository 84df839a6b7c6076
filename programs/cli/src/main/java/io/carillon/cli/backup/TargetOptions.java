// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.cli.backup;

import io.carillon.backup.repository.RestoreTarget;
import io.carillon.backup.time.TimeText;
import java.time.Instant;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which state a restore is to reach. */
final class TargetOptions {
    @Option(names = "--until", paramLabel = "TIME",
        description = "Restores no commit after this time, such as '2027-03-14 09:26 UTC' or '10 minutes ago'.")
    private @Nullable String until;

    @Option(names = "--to", paramLabel = "SEQNO", description = "Restores everything up to and including this seqno.")
    private @Nullable Long to;

    @Option(names = "--before", paramLabel = "SEQNO", description = "Restores everything before this seqno, which 'carillon log' finds.")
    private @Nullable Long before;

    /** Throws {@link IllegalArgumentException} if the options name no single target. */
    RestoreTarget target() {
        if (Stream.of(until, to, before).filter(Objects::nonNull).count() > 1) {
            throw new IllegalArgumentException("give only one of --until, --to and --before");
        }
        if (until != null) {
            return new RestoreTarget.Time(TimeText.parse(until, Instant.now()));
        }
        return to != null ? new RestoreTarget.Seqno(to) : before != null ? new RestoreTarget.Seqno(before - 1) : new RestoreTarget.End();
    }

    /** The time as it was typed; empty if none was. */
    String timeText() {
        return Objects.requireNonNullElse(until, "");
    }
}
