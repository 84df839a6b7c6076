// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.backup.archive;

import io.carillon.backup.repository.BaseManifest;
import io.carillon.sidecar.backup.ArchiveOrder;
import io.carillon.sidecar.backup.BackupSettings;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Decides when the next base is due. */
final class BaseSchedule {
    private static final long MINUTE_MS = TimeUnit.MINUTES.toMillis(1);
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);

    private BaseSchedule() {
    }

    /** {@code newest} is the newest base from which the archive leads to its end, and {@code keyId} names the key in use. */
    static boolean isDue(final @Nullable BaseManifest newest, final ArchiveOrder order, final String keyId, final long nowMs) {
        return newest == null || !newest.keyId().equals(keyId)
            || (!order.product().isEmpty() && !series(newest.facts().product()).equals(series(order.product())))
            || nowMs >= nextMs(newest.facts().startedMs(), order.settings())
            || newest.facts().startedMs() > nowMs + DAY_MS; // a wrong clock must not put off all further bases
    }

    static long nextMs(final long lastMs, final BackupSettings settings) {
        if (settings.atMinute() < 0) {
            return lastMs + settings.everyMs();
        }
        final long stepMs = Math.min(settings.everyMs(), DAY_MS);
        final long earliestMs = lastMs + settings.everyMs() - stepMs;
        final long sinceAtMs = Math.floorMod(earliestMs - settings.atMinute() * MINUTE_MS, DAY_MS);
        return earliestMs + Math.min(stepMs - sinceAtMs % stepMs, DAY_MS - sinceAtMs);
    }

    private static String series(final String product) {
        return product.replaceFirst("(\\d+\\.\\d+).*", "$1");
    }
}
