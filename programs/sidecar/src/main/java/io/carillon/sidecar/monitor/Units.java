// Copyright 2026 The Carillon authors
// SPDX-License-Identifier: Apache-2.0

package io.carillon.sidecar.monitor;

import java.util.Locale;

/** Sizes and times as people read them. */
public final class Units {
    private static final String[] SIZES = {"B", "KiB", "MiB", "GiB", "TiB"};

    private Units() {
    }

    public static String bytes(final long bytes) {
        final int unit = Math.min(SIZES.length - 1, bytes < 1024 ? 0 : (63 - Long.numberOfLeadingZeros(bytes)) / 10);
        final double value = bytes / Math.pow(1024, unit);
        return String.format(Locale.ROOT, unit > 0 && value < 10 ? "%.1f %s" : "%.0f %s", value, SIZES[unit]);
    }

    public static String seconds(final double seconds) {
        if (seconds < 1) {
            return String.format(Locale.ROOT, seconds < 0.01 ? "%.2f ms" : "%.0f ms", seconds * 1000);
        }
        final long whole = Math.round(seconds);
        return whole < 120 ? whole + " s" : whole < 7200 ? whole / 60 + " min" : whole < 172_800 ? whole / 3600 + " h"
            : whole / 86_400 + " days";
    }

    public static String count(final long count) {
        return String.format(Locale.ROOT, "%,d", count);
    }
}
