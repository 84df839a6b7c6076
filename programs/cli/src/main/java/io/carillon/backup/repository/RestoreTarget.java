// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.repository;

import java.time.Instant;

/** The state that an operator asks for. */
public sealed interface RestoreTarget {
    /** Everything that the archive has. */
    record End() implements RestoreTarget {
        @Override
        public String toString() {
            return "the end of the archive";
        }
    }

    /** The state just after this seqno. */
    record Seqno(long seqno) implements RestoreTarget {
        @Override
        public String toString() {
            return "seqno " + seqno;
        }
    }

    /** The last state that is known to have no commit after this time. */
    record Time(Instant time) implements RestoreTarget {
        @Override
        public String toString() {
            return Span.time(time.toEpochMilli());
        }
    }
}
